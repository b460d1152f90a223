using System.Buffers;
using System.Net.Sockets;
using System.Text.Json;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Security;
using ActorUdp.Sockets;
using Akka.Actor;

namespace ActorUdp.Dashboard;

/// <summary>The state of a node for the page, as JSON. Only events are collected between calls.</summary>
/// <param name="system">The actor system. The page may show it before it uses ActorUdp.</param>
internal sealed class NodeStatus(ActorSystem system)
{
    /// <summary>The page shows at most this many peers.</summary>
    public const int MaximumPeers = 1000;

    private const string WebSocket = "WebSocket", AkkaRemotePath = "Akka.Remote";

    public RecentEvents Events { get; } = new(system);

    /// <summary>
    /// Writes the node and its peers. Rates follow from two successive snapshots. Each peer is an array, because an object would
    /// triple the size.
    /// </summary>
    /// <param name="time">The time of the snapshot. Only differences between snapshots matter.</param>
    public ReadOnlyMemory<byte> WritePeers(TimeSpan time)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        json.WriteNumber("time", (long)time.TotalMilliseconds);
        json.WriteNumber("uptime", (long)system.Uptime.TotalSeconds);
        json.WriteBoolean("isStopped", system.WhenTerminated.IsCompleted);
        var transport = NodeProblems.TransportOf(system);
        json.WriteBoolean("isRunning", IsRunning(transport));
        json.WriteString("name", transport?.NodeName ?? system.Name);
        json.WriteString("address", transport?.Core.Identity.Address?.HostAndPort);
        var tls = transport?.Core.Services.Tls;
        json.WriteString("tls", transport is null ? "" : Describe(tls));
        json.WriteString("tlsProblem",
            tls?.Expiry is { IsNear: true } expiry ? $"{expiry}" : tls is not { Node.HasMode: true } ? null : tls.Warning);
        json.WriteStartArray("members");
        var members = transport?.Core.Services.Remoting is { } remoting ? remoting.RemovedMembers.Concat(remoting.Members) : [];
        foreach (var member in members.Take(MaximumPeers))
            Write(json, member);
        json.WriteEndArray();
        var all = NodeProblems.Of(system);
        var problems = Problem.Shown(all);

        // The page can unfold the others, so it needs no line that counts them.
        json.WritePropertyName("problems");
        StatisticsJson.Of(problems.Intersect(all)).WriteTo(json);
        json.WritePropertyName("moreProblems");
        StatisticsJson.Of(Problem.WorstFirst(all.Except(problems))).WriteTo(json);
        json.WriteBoolean("hasOtherRemoting", NodeProblems.HasOtherRemoting(system));
        if (transport?.Core.Services.Remoting?.ReadStatistics() is { } report)
        {
            json.WritePropertyName("statistics");
            StatisticsJson.Write(json, report, problems);
        }
        if (transport?.Counters.Consensus is { IsUsed: true } consensus)
            Write(json, consensus);
        var rows = Rows(transport);
        json.WriteNumber("peerCount", rows.Length);
        json.WriteNumber("connected", rows.Count(row => row.State == "connected"));
        json.WriteNumber("connectedPlain", rows.Count(row => row is { State: "connected", Path: AkkaRemotePath }));
        WriteRows(json, rows);
        return buffer.WrittenMemory;
    }

    /// <summary>Writes only what the charts need, in the same format.</summary>
    /// <param name="time">The time of the sample.</param>
    public ReadOnlyMemory<byte> WriteSample(TimeSpan time)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        json.WriteNumber("time", (long)time.TotalMilliseconds);
        var transport = NodeProblems.TransportOf(system);
        json.WriteBoolean("isRunning", IsRunning(transport));
        WriteRows(json, Rows(transport).Select(row => row with { Name = "", Problem = "", Path = "", Tls = "" }));
        return buffer.WrittenMemory;
    }

    private static bool IsRunning(UdpTransport? transport) => transport is { Bound.IsCompletedSuccessfully: true };

    private static string Describe(TransportTls? tls) => tls is null
        ? "TLS is off."
        : $"TLS mode: {ModeRules.NameOf(tls.Node.Mode)}.{(tls.Keys is { } keys ? $" This node uses {keys}." : "")}";

    private static void Write(Utf8JsonWriter json, MemberView member)
    {
        json.WriteStartArray();
        string[] texts = [member.Address, member.Status, member.Roles, member.Version, member.State, member.Failover];
        foreach (var text in texts)
            json.WriteStringValue(text);
        json.WriteBooleanValue(member.IsSelf);
        json.WriteBooleanValue(member.IsUnreachable);
        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, ConsensusCounters counters)
    {
        json.WriteStartObject("consensus");
        WriteCounts("messages", [("Sent", counters.Sent), ("Received", counters.Received)]);
        WriteCounts("refusals", counters.Refusals.Read());
        WriteCounts("snapshots", [.. counters.Snapshots.Read(), ("Received", counters.SnapshotsReceived)]);
        json.WriteEndObject();

        void WriteCounts(string table, IEnumerable<(string Name, long Count)> counts)
        {
            json.WriteStartObject(table);
            foreach (var (name, count) in counts)
                json.WriteNumber(name, count);
            json.WriteEndObject();
        }
    }

    private static void WriteRows(Utf8JsonWriter json, IEnumerable<Row> rows)
    {
        json.WriteStartArray("peers");
        foreach (var row in rows.Take(MaximumPeers))
            row.Write(json);
        json.WriteEndArray();
        json.WriteEndObject();
        json.Flush();
    }

    /// <summary>Returns a row for each peer. Those with problems are first.</summary>
    private Row[] Rows(UdpTransport? transport) =>
        transport is null ? [] : [.. Rows(transport.Core).OrderBy(row => row.State == "connected")];

    private IEnumerable<Row> Rows(TransportCore core)
    {
        HashSet<PeerAddress> overAkkaRemote = [.. core.Services.Remoting?.AkkaRemotePeers ?? []];
        var inbound = core.Inbound.ToLookup(link => link.Peer);
        var outbound = core.Outbound;
        var issuers = core.Security.Issuers();
        string TlsOf(PeerAddress peer) => core.Services.Tls is null ? "" : PeerSecurity.Describe(issuers[peer]);

        // A process that is reached over its own flow has a further link. The one that works stands for the address.
        var shown = outbound.GroupBy(link => link.Name)
            .Select(links => links.MinBy(link => (link.Connection.State != OutboundState.Established, link.Peer != link.Name))!);
        foreach (var link in shown.Where(link => !overAkkaRemote.Contains(link.Name)))
        {
            var stats = link.Connection.Stats;
            InboundLink[] dialed = [.. inbound[link.Name]];
            var isConnected = stats.State == OutboundState.Established;
            var path = link.Peer.IsUnadvertised && dialed.Length > 0 ? PathOf(dialed[0]) : PathTo(link);

            // Only acknowledgements show a loss, and TCP repairs its own unseen.
            var seesLosses = isConnected && path is not ("TCP" or WebSocket);
            yield return Of(link.Name, dialed) with
            {
                Name = link.Events.NodeName.Length > 0
                    ? link.Events.NodeName
                    : dialed.FirstOrDefault()?.Connection.Peer.NodeName ?? "",
                State = isConnected ? "connected"
                    : Events.HasLeft(link.Name) ? "left"
                    : link.Waits.Unavailable is null ? "connecting"
                    : "unreachable",
                Problem = isConnected ? "" : link.Waits.Unavailable is { } why ? why.Message : "",

                // Without a connection, a link only has a path that it tries.
                Path = isConnected ? path : "",
                Tls = TlsOf(link.Name),
                RoundTrip = isConnected && stats.Rtt > TimeSpan.Zero ? stats.Rtt : null,
                PacketsSent = stats.PacketsSent,
                PacketsLost = seesLosses ? stats.PacketsLost - stats.PacketsSpuriouslyLost : null,
                BytesSent = stats.BytesSent,
                BytesQueued = stats.ControlQueuedBytes + stats.OrdinaryQueuedBytes + stats.BulkQueuedBytes,
            };
        }

        // These send to this node, which doesn't send to them.
        HashSet<PeerAddress> known = [.. outbound.Select(link => link.Name), .. overAkkaRemote];
        foreach (var links in inbound.Where(links => !known.Contains(links.Key)))
        {
            var first = links.First();
            yield return Of(links.Key, [.. links]) with
            {
                Name = first.Connection.Peer.NodeName,
                Path = PathOf(first),
                Tls = TlsOf(links.Key),
                BytesSent = 0,
                BytesQueued = 0,
            };
        }
        var overTcp = core.Services.Tls?.Streams.Keys.Select(stream => stream.Peer) ?? [];

        // ActorUdp doesn't see the traffic of these, and only Akka notices their silence.
        var members = core.Services.Remoting?.Members ?? [];
        var silent = members.Where(member => member.IsUnreachable).Select(member => member.Address).ToHashSet();
        foreach (var peer in overAkkaRemote.Union(overTcp.Where(peer => !known.Contains(peer) && !inbound.Contains(peer))))
        {
            var state = silent.Contains(peer.HostAndPort) ? "unreachable" : "connected";
            yield return new Row { Address = peer.HostAndPort, State = state, Path = AkkaRemotePath, Tls = TlsOf(peer) };
        }
    }

    private static Row Of(PeerAddress peer, InboundLink[] dialed) => new()
    {
        // A peer without an advertised address is shown with the source address of its datagrams.
        Address = peer.IsUnadvertised && dialed.Length > 0 ? dialed[0].Path.ToString() : peer.HostAndPort,
        BytesReceived = dialed.Sum(link => link.Connection.BytesReceived),
    };

    private static string PathTo(OutboundLink link) =>
        link.Peer.UnixPath is not null ? "unix" : link.Peer.WebSocketUri is not null ? WebSocket : link.UsesTcp ? "TCP" : "UDP";

    private static string PathOf(InboundLink link) => link.Path switch
    {
        { Socket: TcpDatagramSocket { IsWebSocket: true } } => WebSocket,
        { IsTcp: true } => "TCP",
        { Source.Family: AddressFamily.Unix } => "unix",
        _ => "UDP",
    };

    /// <summary>A peer. The page reads the values in the order of <see cref="Write"/>. Unknown figures are null.</summary>
    private sealed record Row
    {
        public required string Address { get; init; }

        public string Name { get; init; } = "";

        public string State { get; init; } = "connected";

        public string Problem { get; init; } = "";

        public string Path { get; init; } = "";

        public string Tls { get; init; } = "";

        public TimeSpan? RoundTrip { get; init; }

        public long? PacketsSent { get; init; }

        public long? PacketsLost { get; init; }

        public long? BytesSent { get; init; }

        public long? BytesReceived { get; init; }

        public long? BytesQueued { get; init; }

        public void Write(Utf8JsonWriter json)
        {
            json.WriteStartArray();
            json.WriteStringValue(Address);
            json.WriteStringValue(Name);
            json.WriteStringValue(State);
            json.WriteStringValue(Problem);
            json.WriteStringValue(Path);
            var microseconds = (long?)RoundTrip?.TotalMicroseconds;
            long?[] figures = [microseconds, PacketsSent, PacketsLost, BytesSent, BytesReceived, BytesQueued];
            foreach (var figure in figures)
            {
                if (figure is { } known)
                    json.WriteNumberValue(known);
                else
                    json.WriteNullValue();
            }
            if (Tls.Length > 0)
                json.WriteStringValue(Tls);
            json.WriteEndArray();
        }
    }
}
