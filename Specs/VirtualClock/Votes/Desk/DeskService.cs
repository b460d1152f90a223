using Akka.Actor;
using Microsoft.Extensions.Hosting;

namespace Votes;

/// <summary>How a program with a host starts Akka without Akka.Hosting.</summary>
internal sealed class DeskService : IHostedService
{
    private ActorSystem _system = null!;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _system = ActorSystem.Create("polls", Desk.Hocon);
        Desk.Start(_system);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => _system.Terminate();
}
