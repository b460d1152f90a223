namespace ActorUdp.Cli.Application;

/// <summary>An entity that handles requests at once. It answers any other message with the name of its node.</summary>
internal sealed class Stock(OrderService service, string id) : UntypedActor
{
    public const string Type = "stock";

    protected override void PreStart() => service.Note(Step.Started, id);

    protected override void PostStop() => service.Note(Step.Stopped, id);

    protected override void OnReceive(object message)
    {
        if (message is Request request)
            service.Finish(id, request, Sender);
        else
            Sender.Tell(service.Node);
    }
}
