using System.Collections.Concurrent;
using ActorUdp.Diagnostics;
using ActorUdp.Timing;

namespace ActorUdp.Remote.Statistics;

/// <summary>The feature <c>statistics</c>: counts the requests and messages of a node. It only observes. Thread-safe.</summary>
internal sealed class MessageStatistics : IStatistics
{
    private readonly TrafficCounts _traffic;
    private readonly AkkaReports _reports;
    private readonly IMembers? _members;
    private readonly TransportClock _clock;

    // By type. Its region and its proxy share the samples.
    private readonly ConcurrentDictionary<string, EntitySamples> _entities = [];

    private MessageStatistics(LocalNode local, RemotePeers peers, IMembers? members)
    {
        var labels = new Labels(new(local.System.Settings.Config));
        _members = members;
        _clock = local.Clock;
        Requests = new(local.Clock, labels, StatisticsInternals.CallersOf(local.System)!) { Members = members };
        _traffic = new(local.Clock, labels, usesAkkaRemote: node => peers.Find(node) is { Snapshot.UsesAkkaRemote: true });
        _reports = new(local, labels);
        _reports.Subscribe();
        local.Checks.Works(AskInternals.Feature(), "Slow requests may count as unanswered before their timeout.");
    }

    public RequestCounts Requests { get; }

    /// <returns>Null if they are off, or can't work.</returns>
    public static MessageStatistics? Create(LocalNode local, RemotePeers peers, IMembers? members) => local.Settings.Statistics
        && local.Checks.Works(StatisticsInternals.Feature(local.System), "Requests and messages aren't counted.")
            ? new(local, peers, members)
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

    public Action<object, string, string> ObserveRegion(string type)
    {
        var entities = _entities.GetOrAdd(type, _ => new(_clock, type));
        return (message, shard, entity) =>
        {
            entities.OnMessage(shard, entity);
            _traffic.OnShardChosen(message, type, shard, entity);
            NoteWaiting(shard);
        };
    }

    public MessageReport Read(Audience audience)
    {
        var report = Requests.AddTo(_traffic.Read(audience), audience);
        if (audience != Audience.Page)
            return report;
        return report with { HotEntities = [.. _entities.Values.Select(samples => samples.FindHot()).OfType<HotEntity>()] };
    }

    public IEnumerable<Problem> Problems() => [.. _reports.Problems(), .. Findings.In(Read(Audience.Page))];

    private void NoteWaiting(string shard)
    {
        if (_members?.Awaited is not { } failed || InternalCurrentActorCellKeeper.Current is not { } region)
            return;

        // The shard or its coordinator was on the failed member, so the region buffers the request.
        if (RequestOf(region.Sender) is { } request && HandOffInternals.LacksHome(region, shard))
            RequestCounts.OnWaiting(request, failed);
    }

    private static IRequest? RequestOf(IActorRef? sender) =>
        sender is MinimalActorRef ? TracedSender.Remove(sender) as IRequest : null;
}
