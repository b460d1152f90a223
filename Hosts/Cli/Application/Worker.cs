namespace ActorUdp.Cli.Application;

/// <summary>An entity that is never idle: it polls another service, and tells orders. Any message starts it.</summary>
internal sealed class Worker(OrderService service, string id) : UntypedActor
{
    public const string Type = "worker";
    public const int Count = 6;

    protected override void PreStart()
    {
        service.Note(Step.Started, id);
        Self.Tell(new Poll(0));
    }

    protected override void PostStop() => service.Note(Step.Stopped, id);

    protected override void OnReceive(object message)
    {
        if (message is not Poll poll)
            return;
        RunTask(async () =>
        {
            await service.WorkAsync();

            // Two requests in a row go to the same order, so one can overtake the other.
            if (service.Sends(Traffic.FromWorker))
                service.Send(Traffic.FromWorker, id, poll.Round / 2);
            Self.Tell(new Poll(poll.Round + 1));
        });
    }

    private sealed record Poll(int Round);
}
