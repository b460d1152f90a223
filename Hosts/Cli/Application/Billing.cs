namespace ActorUdp.Cli.Application;

/// <summary>The singleton. It handles requests, and tells orders. It answers a text with the name of its node.</summary>
internal sealed class Billing(OrderService service) : UntypedActor, IWithTimers
{
    public const string Id = "billing";

    private int _bills;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        service.Note(Step.Started, Id);
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), OrderService.WorkTime);
    }

    protected override void PostStop() => service.Note(Step.Stopped, Id);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Request request:
                service.Finish(Id, request, Sender);
                break;
            case Tick when service.Sends(Traffic.FromSingleton):
                // Two requests in a row go to the same order, so one can overtake the other.
                service.Send(Traffic.FromSingleton, Id, _bills++ / 2);
                break;
            case string:
                Sender.Tell(service.Node);
                break;
            case Action insteadOfHandOver:
                insteadOfHandOver();
                break;
        }
    }

    private sealed record Tick;
}
