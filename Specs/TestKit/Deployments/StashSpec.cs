using ActorUdp.Remote.Internals;
using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>A leaving node sees whether an actor takes requests out of its stash.</summary>
public sealed class StashSpec : NetworkSpec
{
    private enum Step { TakeOne, StashAllAgain }

    [Theory]
    [InlineData("abc", true, true)]
    [InlineData("aaa", true, true)]
    [InlineData("abc", false, false)]
    public async Task The_oldest_request_only_changes_when_one_is_taken(string requests, bool takesOne, bool changes)
    {
        var actor = Network.CreateNode("a").System.ActorOf(Props.Create<Stasher>());
        await Network.AtOnce(
            () => requests.ToList().ForEach(letter => actor.Tell(string.Intern($"{letter}"), ActorRefs.NoSender)));
        await Network.Advance(Ms(1));
        var before = ActorInternals.LoadOf(actor).FirstStashed;

        await Network.AtOnce(() => actor.Tell(takesOne ? Step.TakeOne : Step.StashAllAgain));
        await Network.Advance(Ms(1));

        Assert.NotNull(before);
        Assert.Equal(changes, ActorInternals.LoadOf(actor).FirstStashed != before);
    }

    private sealed class Stasher : UntypedActor, IWithUnboundedStash
    {
        private bool _takesNext;

        public IStash Stash { get; set; } = null!;

        protected override void OnReceive(object message)
        {
            if (message is Step step)
            {
                _takesNext = step == Step.TakeOne;
                Stash.UnstashAll();
            }
            else if (_takesNext)
            {
                _takesNext = false;
            }
            else
            {
                Stash.Stash();
            }
        }
    }
}
