using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ActorUdp.Protocol;
using ActorUdp.Security;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace ActorUdp.Diagnostics;

/// <summary>
/// The metrics of all transports in this process, on the meter <c>ActorUdp</c>. docs/reference/metrics.md describes them. They
/// read existing counters when they are collected, and cost nothing otherwise. Attributes contain no peers, because their number
/// is unlimited. The exceptions are members that have crashed, shards that didn't move in time, and <see cref="MessageMetrics"/>.
/// Their values are limited over the life of the node.
/// </summary>
internal static class TransportMetrics
{
    public const string MeterName = "ActorUdp";
    public const string Undelivered = "actorudp.message.undelivered";
    public const string Dropped = "actorudp.message.dropped";
    public const string RejectedHandshakes = "actorudp.handshake.rejected";

    private const string NodeName = "actorudp.node.name";
    private const string NodeAddress = "actorudp.node.address";
    private const string IssuerName = "actorudp.tls.issuer";
    private const string ClusterName = "actorudp.cluster.name";
    private const string ErrorType = "error.type";
    private const string Direction = "network.io.direction";

    // One meter for the whole process: OpenTelemetry ends the metrics of all meters with the same name when one of them is
    // disposed.
    private static readonly Meter _meter = new(MeterName);
    private static readonly ConcurrentDictionary<MeteredNode, bool> _nodes = new();

    private static readonly Histogram<double> _rtt = _meter.CreateHistogram(
        "actorudp.peer.rtt",
        "s",
        "Smoothed round-trip time of the connections to peers, once a second for each active one.",
        tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries =
                [0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5],
        });

    private static readonly Histogram<double> _failover = _meter.CreateHistogram(
        "actorudp.failover.duration",
        "s",
        "Time from the crash of a member until its shards and singletons can start elsewhere.",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50] });

    private static readonly Counter<long> _handOffTimeouts = _meter.CreateCounter<long>(
        "actorudp.handoff.timeouts", "{wait}",
        "Waits that reached their limit while a shard moved, so that messages may be lost.");

    static TransportMetrics()
    {
        Counter("actorudp.message.sent", "{message}", "Messages accepted for sending.", node =>
            node.Counters.Sends.Read().Messages + node.Counters.Consensus.FurtherSent);
        Counter("actorudp.message.delivered", "{message}", "Received messages delivered to actors and handlers.", node =>
            node.Counters.MessagesDelivered);
        Counter(
            Undelivered,
            "{message}",
            "Messages that were not sent, or sent but not confirmed.",
            ErrorType,
            node => [.. By<UndeliveredReason>(node.Counters.Of), .. By<UnsentReason>(node.Counters.Of)]);
        Counter(Dropped, "{message}", "Received messages that could not be delivered.", ErrorType, node =>
            By<MessageDropReason>(node.Counters.Of));
        Counter(
            RejectedHandshakes,
            "{handshake}",
            "Handshakes that this node or its peer rejected.",
            ErrorType,
            node => [.. By<RejectReason>(node.Counters.Of), .. By<SecureExchangeProblem>(node.Counters.Of, "tls_")]);
        Counter("actorudp.packet.sent", "{packet}", "Datagrams sent on connections to peers.", node =>
            node.Counters.Sends.Read().Packets);
        Counter("actorudp.packet.lost", "{packet}", "Datagrams of these that were lost.", node =>
            node.Counters.Sends.Read().Lost);
        Counter("actorudp.message.retransmitted", "By", "Bytes of messages that were sent again.", node =>
            node.Counters.Sends.Read().Retransmitted);
        Amount("actorudp.queue.size", "By", "Messages that wait to be sent or confirmed.", "actorudp.queue.name", Queues);
        Amount("actorudp.message.unserialized", "{message}", "Messages of shard regions that wait for a serializer.", node =>
            node.UnserializedMessages());
        Amount("actorudp.message.held", "{message}", "Messages for entities and singletons whose node doesn't respond.", node =>
            node.HeldMessages());
        Amount(
            "actorudp.stream.waiting", "{stream}", "Streams and snapshots that wait for their turn.", "actorudp.stream.wait",
            node => By<StreamWaitReason>(node.Counters.WaitingStreams.Of));
        Counter(
            "actorudp.consensus.refused", "{message}", "Messages of consensus engines that weren't accepted.", ErrorType, node =>
            By(node.Counters.Consensus.Refusals));
        Counter("actorudp.snapshot.sent", "{snapshot}", "Snapshots whose sending has ended.", "actorudp.snapshot.outcome", node =>
            By(node.Counters.Consensus.Snapshots));
        Counter("actorudp.snapshot.received", "{snapshot}", "Snapshots that this node's engine has processed.", node =>
            node.Counters.Consensus.SnapshotsReceived);
        Amount("actorudp.peer.connected", "{peer}", "Peers that this node can send to.", "network.transport", Connected);
        Amount("actorudp.peer.disconnected", "{peer}", "Peers that don't answer.", node =>
            node.Peers().Count(peer => !IsConnected(peer.Stats)));
        Amount("actorudp.peer.busy", "{peer}", "Peers whose process answers while their actors don't.", node => node.BusyPeers());
        Seconds("actorudp.stall.time", "Time in which the actors of this node couldn't run.", "actorudp.stall.cause", node =>
            By<StallCause>(node.Stalled.GetValueOrDefault).Skip(1));
        Seconds("actorudp.thread.busy.time", "Time in which a thread of the transport had work.", "actorudp.thread.name", node =>
            node.BusyThreads());
        Amount("actorudp.connection.inbound", "{connection}", "Connections from peers.", node => node.InboundConnections());
        Counter(
            "actorudp.network.io", "By", "UDP payload.", Direction,
            node => [("transmit", node.Counters.BytesSent), ("receive", node.Counters.BytesReceived)]);
        Counter(
            "actorudp.network.datagrams",
            "{datagram}",
            "Datagrams, including acknowledgements and invalid ones.",
            Direction,
            node => [("transmit", node.Counters.DatagramsSent), ("receive", node.Counters.DatagramsReceived)]);
        Counter(
            "actorudp.network.dropped", "{datagram}", "Datagrams that arrived and were not used.", ErrorType, DroppedDatagrams);
        Counter(
            "actorudp.network.errors",
            "{error}",
            "Errors that the system reported.",
            ErrorType,
            node => [("send_failed", node.Counters.SendErrors), ("unreachable", node.Counters.NetworkErrors)]);
        Counter("actorudp.network.delayed", "{send}", "Sends that waited for a full send buffer.", node =>
            node.Counters.SendsHeldBack);
        Amount("actorudp.tls.mode", "{node}", "1 for the mode of this node.", "actorudp.tls.mode.name", node =>
            node.Security.Modes);
        Amount("actorudp.tls.peers", "{peer}", "Connected peers by issuer; none: no TLS.", IssuerName, node =>
            node.Security.Peers);
        Amount("actorudp.tls.trusted", "{authority}", "1 for each trusted authority.", IssuerName, node => node.Security.Trusted);
        Amount("actorudp.tls.key.problems", "{problem}", "1 while key files don't apply as they are.", ErrorType, node =>
            By<KeyProblem>(kind => kind == node.Security.Problem ? 1 : 0));
        OfExpiry("actorudp.tls.certificate.remaining", "Time until this node's chain expires.", expiry => expiry.Remaining);
        OfExpiry("actorudp.tls.certificate.lifetime", "Whole life of the certificate that expires first.", expiry =>
            expiry.Lifetime);
        Gauge("actorudp.cluster.members", "{member}", "Members that this node knows.", ClusterName, node =>
            [(node.SystemName, node.Members().Count())]);
        Gauge("actorudp.cluster.view", "{hash}", "A hash of their addresses; 0 without members.", ClusterName, node =>
            [(node.SystemName, HashOf(node.Members()))]);
        _meter.CreateObservableUpDownCounter("actorudp.problems", Problems, "{problem}", "What is wrong with this node now.");
        MessageMetrics.Create(_meter, () =>
            from node in _nodes.Keys
            let report = node.Statistics()
            where report is not null
            select (report, (Tag[])[new(NodeName, node.Name), new(NodeAddress, node.Address)]));
    }

    /// <summary>Whether somebody collects round-trip times, so that <see cref="RecordRtt"/> should be called.</summary>
    public static bool RecordsRtt => _rtt.Enabled;

    /// <summary>Publishes the counters of a node.</summary>
    public static void Add(MeteredNode node) => _nodes[node] = true;

    public static void Remove(MeteredNode node) => _nodes.TryRemove(node, out _);

    public static void RecordRtt(MeteredNode node, TimeSpan rtt) => Record(node, _rtt, rtt);

    public static void RecordFailover(MeteredNode node, string member, Enum proof, TimeSpan duration) =>
        Record(
            node, _failover, duration,
            new("actorudp.member.address", node.CrashedMembers.Of(member)), new("actorudp.failover.proof", NameOf(proof)));

    /// <param name="node">The node.</param>
    /// <param name="wait">What it has waited for.</param>
    /// <param name="type">The sharded type.</param>
    /// <param name="shard">The shard; null if the wait concerns all.</param>
    public static void CountHandOffTimeout(MeteredNode node, Enum wait, string type, string? shard)
    {
        var id = shard is null || node.Shards.Admits($"{type}/{shard}") ? shard : MessageReport.Others;
        Tag[] labels =
        [
            new("actorudp.handoff.wait", NameOf(wait)),
            new("actorudp.shard.type", node.ShardTypes.Of(type)),
            new("actorudp.shard.id", id ?? ""),
        ];
        Measure(node, _handOffTimeouts, tags => _handOffTimeouts.Add(1, tags), labels);
    }

    private static string NameOf(Enum value) => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());

    private static void Record(MeteredNode node, Histogram<double> histogram, TimeSpan time, params Tag[] tags) =>
        Measure(node, histogram, all => histogram.Record(time.TotalSeconds, all), tags);

    private static void Measure(MeteredNode node, Instrument instrument, Action<Tag[]> record, Tag[] tags) =>
        node.Events.Run(() =>
    {
        try
        {
            record([new(NodeName, node.Name), new(NodeAddress, node.Address), .. tags]);
        }
        catch (Exception e)
        {
            node.Callbacks.OnFailed($"A listener for the metric {instrument.Name}", e);
        }
    });

    private static long HashOf(IEnumerable<string> members) =>
        members.Sum(member => (long)BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(member))));

    private static void OfExpiry(string name, string description, Func<Expiry, TimeSpan> read) =>
        _meter.CreateObservableGauge(
            name,
            () => from node in _nodes.Keys
                  let expiry = node.Security.Expiry
                  where expiry is not null
                  select new Measurement<long>(
                      (long)read(expiry).TotalSeconds, new(NodeName, node.Name), new(NodeAddress, node.Address)),
            "s",
            description);

    private static IEnumerable<Measurement<long>> Problems() =>
        from node in _nodes.Keys
        from series in node.ProblemSeries.Count(node.Problems())
        select new Measurement<long>(
            series.Count,
            new(NodeName, node.Name),
            new(NodeAddress, node.Address),
            new("actorudp.problem.kind", NameOf(series.Key.Kind)),
            new("actorudp.problem.level", series.Key.Level),
            new(MessageMetrics.Recipient, series.Key.Recipient));

    private static bool IsConnected(OutboundStats peer) => peer.State is OutboundState.Established or OutboundState.Closing;

    private static IEnumerable<(string, long)> Queues(MeteredNode node)
    {
        OutboundStats[] peers = [.. node.Peers().Select(peer => peer.Stats)];
        return
        [
            ("control", peers.Sum(peer => peer.ControlQueuedBytes)),
            ("ordinary", peers.Sum(peer => peer.OrdinaryQueuedBytes)),
            ("bulk", peers.Sum(peer => peer.BulkQueuedBytes)),
            ("overflow", node.WaitingBytes()),
        ];
    }

    private static IEnumerable<(string, long)> Connected(MeteredNode node)
    {
        var peers = node.Peers().Where(peer => IsConnected(peer.Stats)).ToLookup(peer => peer.Transport);
        return ((string[])["udp", "tcp", "unix"]).Select(transport => (transport, peers[transport].LongCount()));
    }

    private static IEnumerable<(string, long)> DroppedDatagrams(MeteredNode node) =>
    [
        .. By<Verdict>(node.Counters.Of).Skip(1),
        ("receive_queue_full", node.Counters.InboxOverflows),
        ("socket_buffer_full", node.Counters.SocketOverflows),
    ];

    /// <summary>Reads a counter for each reason. GaveUp is published as gave_up, as OpenTelemetry recommends.</summary>
    private static IEnumerable<(string, long)> By<TReason>(Func<TReason, long> count, string prefix = "")
        where TReason : struct, Enum =>
        Enum.GetValues<TReason>().Select(reason => (prefix + NameOf(reason), count(reason)));

    private static IEnumerable<(string, long)> By(NamedCounts counts) =>
        counts.Read().Select(count => (JsonNamingPolicy.SnakeCaseLower.ConvertName(count.Name), count.Count));

    private static void Counter(string name, string unit, string description, Func<MeteredNode, long> read) =>
        _meter.CreateObservableCounter(name, () => Measure(read), unit, description);

    private static void Counter(
        string name, string unit, string description, string attribute, Func<MeteredNode, IEnumerable<(string, long)>> read) =>
        _meter.CreateObservableCounter(name, () => Measure(attribute, read), unit, description);

    /// <summary>A counter of seconds whose values are read as nanoseconds.</summary>
    private static void Seconds(
        string name, string description, string attribute, Func<MeteredNode, IEnumerable<(string, long)>> read) =>
        _meter.CreateObservableCounter(
            name,
            () => Measure(attribute, read)
                .Select(nanos => new Measurement<double>((double)nanos.Value / MonotonicNanos.PerSecond, nanos.Tags)),
            "s",
            description);

    /// <summary>A present value that collectors may add up over nodes and attributes.</summary>
    private static void Amount(string name, string unit, string description, Func<MeteredNode, long> read) =>
        _meter.CreateObservableUpDownCounter(name, () => Measure(read), unit, description);

    private static void Amount(
        string name, string unit, string description, string attribute, Func<MeteredNode, IEnumerable<(string, long)>> read) =>
        _meter.CreateObservableUpDownCounter(name, () => Measure(attribute, read), unit, description);

    /// <summary>A present value whose sum has no meaning.</summary>
    private static void Gauge(
        string name, string unit, string description, string attribute, Func<MeteredNode, IEnumerable<(string, long)>> read) =>
        _meter.CreateObservableGauge(name, () => Measure(attribute, read), unit, description);

    private static IEnumerable<Measurement<long>> Measure(Func<MeteredNode, long> read) =>
        _nodes.Keys.Select(node => new Measurement<long>(read(node), new(NodeName, node.Name), new(NodeAddress, node.Address)));

    private static IEnumerable<Measurement<long>> Measure(
        string attribute, Func<MeteredNode, IEnumerable<(string Value, long Count)>> read) =>
        from node in _nodes.Keys
        from part in read(node)
        select new Measurement<long>(
            part.Count, new(NodeName, node.Name), new(NodeAddress, node.Address), new(attribute, part.Value));
}
