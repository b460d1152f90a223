using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>The feature <c>statistics</c>: counts the requests and messages of a node. It only observes. Thread-safe.</summary>
internal sealed class MessageStatistics : IStatistics
{
    private readonly TrafficCounts _traffic;
    private readonly AkkaReports _reports;

    private MessageStatistics(LocalNode local)
    {
        var (clock, labels) = (local.Clock, new Labels(new(local.System.Settings.Config)));
        (Requests, _traffic) = (new(clock, labels, StatisticsInternals.CallersOf(local.System)!), new(clock, labels));
        _reports = new(local, labels);
        _reports.Subscribe();
        local.Checks.Works(AskInternals.Feature(), "Slow requests may count as unanswered before their timeout.");
    }

    public RequestCounts Requests { get; }

    /// <returns>Null if they are off, or can't work.</returns>
    public static MessageStatistics? Create(LocalNode local) => local.Settings.Statistics
        && local.Checks.Works(StatisticsInternals.Feature(local.System), "Requests and messages aren't counted.")
            ? new(local)
            : null;

    public void OnHeld(IActorRef? sender, UdpActorRef recipient)
    {
        if (RequestOf(sender) is not { } request || request.State is { Node: not null, IsHeld: false })
            return;
        request.State.Node = recipient.Path.Address;
        request.State.IsHeld = true;
    }

    public void OnSending(object message, IActorRef? sender, UdpActorRef recipient)
    {
        if (RequestOf(sender) is { } request)
            Requests.OnLeaving(request, message, recipient);
    }

    // The answer won't name its entity.
    public void OnForwarding(Sequence shard, IActorRef? sender)
    {
        if (RequestOf(sender) is { } request)
            (request.State.Shard, request.State.Entity) = (shard.Name, shard.Entity);
    }

    public void OnSerialized(in Outgoing message, int size) => _traffic.OnSent(message, size);

    public void OnReceived(object message, IActorRef sender, IActorRef recipient, int size) =>
        _traffic.OnReceived(message, sender, recipient, size);

    public void OnShardChosen(object message, string type, string shard, string entity) =>
        _traffic.OnShardChosen(message, type, shard, entity);

    public MessageReport Read(Audience audience) => Requests.AddTo(_traffic.Read(audience), audience);

    public IEnumerable<Problem> Problems() => [.. _reports.Problems(), .. Findings.In(Read(Audience.Page))];

    private static IRequest? RequestOf(IActorRef? sender) =>
        sender is MinimalActorRef ? TracedSender.Remove(sender) as IRequest : null;
}
