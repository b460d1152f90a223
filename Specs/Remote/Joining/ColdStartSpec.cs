using System.Net;
using System.Net.Sockets;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Joining;

/// <summary>What the first seed node takes for life of another seed node, and what it doesn't.</summary>
[Trait("Category", "Slow")]
public sealed class ColdStartSpec : SeedNodesSpec
{
    // They only shorten the one wait for an open port.
    private const string Short = "akka.remote { dot-netty.tcp.connection-timeout = 4 s, retry-gate-closed-for = 1 s }\n";

    private static readonly string[] _kinds = ["plain", "require"];

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task A_cluster_forms_if_the_other_seed_node_is_down_or_starting_or_somebody_else()
    {
        using var closed = new ClosedPorts();
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        _ = AnswerLikeWebServer(server);
        List<(string Name, RemoteNode First, Address Other)> cases = [];
        foreach (var kind in _kinds)
        {
            Add("a closed port", first => first.WithPort(closed.Next()));
            Add("a web server", first => first.WithPort(((IPEndPoint)server.LocalEndpoint).Port));
            foreach (var dropsUdp in (bool[])[false, true])
            {
                string Path() => NewPath(dropsUdp).Settings;
                Add($"a proxy ({dropsUdp})", first => first.WithPort(NewPath(dropsUdp).Port));
                Add($"a starting node ({dropsUdp})", _ => StartKind(kind, Path()).Address);
                Add($"this node ({dropsUdp})", first => first.WithHost("localhost"), Path());
                Add($"another system ({dropsUdp})", _ => StartKind(kind, Path(), "billing").Address.WithSystem("shop"));
                Add($"another address ({dropsUdp})", _ => StartKind(kind, Path()).Address.WithHost("localhost"));
            }

            void Add(string other, Func<Address, Address> address, string settings = "")
            {
                var first = StartKind(kind, Short + settings);
                cases.Add(($"{kind} beside {other}", first, address(first.Address)));
            }
        }
        foreach (var stranger in (string[])["DotNetty", "another cluster-id"])
        {
            var (billing, shop) = (StartKind(stranger, "", "billing").Address, StartKind(stranger).Address);
            foreach (var kind in _kinds)
            {
                cases.Add(($"{kind} beside {stranger} in another system", StartKind(kind, Short), billing.WithSystem("shop")));
                cases.Add(($"{kind} beside {stranger} with another address", StartKind(kind, Short), shop.WithHost("localhost")));
            }
        }
        foreach (var dropsUdp in (bool[])[false, true])
        {
            var billing = StartKind("plain", NewPath(dropsUdp).Settings, "billing").Address;
            cases.Add(($"another system without TLS ({dropsUdp})", StartKind("require", Short), billing.WithSystem("shop")));
        }

        await Task.WhenAll(cases.Select(one =>
        {
            var warnings = JoinAsFirst(one.First, one.Other);
            return Eventually.Holds(
                () => MembersOf(one.First) is [_, ..], () => $"{one.Name} still waits:\n{string.Join('\n', warnings)}");
        }));
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cluster_forms_beside_somebody_else_who_refuses_its_TLS(bool dropsUdp)
    {
        Address Start(string mode, string system) =>
            StartKind("another secret", $"{NewPath(dropsUdp).Settings}actor-udp.tls.mode = {mode}", system).Address;
        (string Kind, RemoteNode First, Address Other)[] cases =
        [
            .. from mode in (string[])["use", "require"]
               from other in (Address[])[Start(mode, "billing").WithSystem("shop"), Start(mode, "shop").WithHost("localhost")]
               from kind in _kinds
               select ($"{kind} beside {mode}", StartKind(kind, Short), other),
        ];

        await Task.WhenAll(cases.Select(one =>
        {
            var warnings = JoinAsFirst(one.First, one.Other);
            return Eventually.Holds(
                () => MembersOf(one.First) is [_, ..], () => $"{one.Kind} still waits:\n{string.Join('\n', warnings)}");
        }));
    }

    [Fact]
    public async Task The_log_names_a_seed_node_whose_port_has_only_accepted_connections()
    {
        var first = StartKind("plain");
        var other = first.Address.WithPort(NewPath(dropsUdp: true).Port);

        var warnings = JoinAsFirst(first, other);

        await Eventually.Holds(
            () =>
                warnings.Any(line => line.Contains($"{other}. Its TCP port has accepted connections", StringComparison.Ordinal)),
            () => string.Join('\n', warnings));
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public Task A_seed_node_that_runs_but_does_not_answer_is_waited_for_until_it_stops() => Task.WhenAll(
        from kind in (string[])["DotNetty", "plain", "require"]
        from dropsUdp in (bool[])[false, true]
        select Task.Run(async () =>
        {
            // Without a cluster, it is like a node whose actors don't run.
            var silent = StartKind(kind, NewPath(dropsUdp).Settings + "actor-udp.node-name = pod-1", isClustered: false);
            var first = StartKind(kind == "DotNetty" ? "plain" : kind, Short);
            await IsHeldBack(first, silent.Address, "responds over", "is connected");

            await silent.DisposeAsync();

            await Eventually.Holds(() => MembersOf(first) is [_], () => $"It still waits for {kind} ({dropsUdp}).");
        }));

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("plain", "plain")]
    [InlineData("plain", "another cluster-id")]
    [InlineData("require", "DotNetty")]
    public async Task A_seed_node_that_can_not_be_dialed_counts_if_it_dials(string kind, string seedKind)
    {
        var path = NewPath(dropsUdp: true);

        // Otherwise, Akka would ask the seed node over that node's own connection.
        var first = StartKind(kind, "akka.remote.use-passive-connections = off");
        var seed = StartKind(seedKind, path.Settings + "akka.remote.retry-gate-closed-for = 1 s");
        path.Gate = new TaskCompletionSource().Task;
        await Found(seed);

        // Like the heartbeats for the last process at this address.
        using var heartbeats = new Timer(
            _ => seed.System.ActorSelection(new RootActorPath(first.Address) / "user").Tell(0), null, 0, 500);

        await IsHeldBack(first, seed.Address, "has dialed this node", "is connected to this node");
    }

    private static async Task IsHeldBack(RemoteNode first, Address seed, params string[] causes)
    {
        var warnings = JoinAsFirst(first, seed);
        string? Warning() => warnings.FirstOrDefault(line => line.StartsWith(Waits, StringComparison.Ordinal));

        await Eventually.Holds(() => MembersOf(first) is [_, ..] || Warning() is not null, () => string.Join('\n', warnings));

        Assert.Empty(Cluster.Get(first.System).State.Members);
        Assert.Matches(string.Join('|', causes), Warning());
    }

    private static async Task AnswerLikeWebServer(TcpListener server)
    {
        while (true)
        {
            using var client = await server.AcceptSocketAsync();
            client.Send("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"u8, SocketFlags.None, out _);
        }
    }
}
