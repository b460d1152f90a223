using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Mvc;

namespace Votes;

[ApiController]
[Route("polls/{poll}")]
public sealed class PollsController(IRequiredActor<Poll> polls, IRequiredActor<Tally> tally) : ControllerBase
{
    [HttpPost]
    public Task<IActionResult> Post(string poll, [FromBody] int voter) => Ask(polls.ActorRef, new Vote(poll, voter));

    [HttpGet]
    public Task<IActionResult> Get(string poll) => Ask(tally.ActorRef, poll);

    private async Task<IActionResult> Ask(IActorRef actor, object request)
    {
        try
        {
            return Ok(await actor.Ask(request, TimeSpan.FromSeconds(5)));
        }
        catch (AskTimeoutException)
        {
            return StatusCode(StatusCodes.Status504GatewayTimeout);
        }
    }
}
