using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>The feature <c>statistics</c>: counts the requests and messages of a node. It only observes. Thread-safe.</summary>
internal sealed class MessageStatistics : IStatistics
{
    private readonly TrafficCounts _traffic;
    private readonly AkkaReports _reports;
    private readonly IMembers? _members;

    private MessageStatistics(LocalNode local, IMembers? members)
    {
        var labels = new Labels(new(local.System.Settings.Config));
        _members = members;
        Requests = new(local.Clock, labels, StatisticsInternals.CallersOf(local.System)!) { Members = members };
        _traffic = new(local.Clock, labels);
        _reports = new(local, labels);
        _reports.Subscribe();
        local.Checks.Works(AskInternals.Feature(), "Slow requests may count as unanswered before their timeout.");
    }

    public RequestCounts Requests { get; }

    /// <returns>Null if they are off, or can't work.</returns>
    public static MessageStatistics? Create(LocalNode local, IMembers? members) => local.Settings.Statistics
        && local.Checks.Works(StatisticsInternals.Feature(local.System), "Requests and messages aren't counted.")
            ? new(local, members)
            : null;

    public void OnHeld(IActorRef? sender, UdpActorRef recipient)
    {
        if (RequestOf(sender) is { } request)
            RequestCounts.OnWaiting(request, recipient.Path.Address);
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

    public void OnShardChosen(object message, string type, string shard, string entity)
    {
        _traffic.OnShardChosen(message, type, shard, entity);
        if (_members?.Awaited is not { } failed || InternalCurrentActorCellKeeper.Current is not { } region)
            return;

        // The shard or its coordinator was on the failed member, so the region buffers the request.
        if (RequestOf(region.Sender) is { } request && HandOffInternals.LacksHome(region, shard))
            RequestCounts.OnWaiting(request, failed);
    }

    public MessageReport Read(Audience audience) => Requests.AddTo(_traffic.Read(audience), audience);

    public IEnumerable<Problem> Problems() => [.. _reports.Problems(), .. Findings.In(Read(Audience.Page))];

    private static IRequest? RequestOf(IActorRef? sender) =>
        sender is MinimalActorRef ? TracedSender.Remove(sender) as IRequest : null;
}
