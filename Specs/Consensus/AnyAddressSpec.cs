using System.Collections.Concurrent;
using Akka.Event;

namespace ActorUdp.Specs.Consensus;

/// <summary>Nodes that listen on all addresses and have no public one, as in many containers.</summary>
public sealed class AnyAddressSpec
{
    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("::")]
    public async Task When_its_address_is_read_a_node_logs_that_public_hostname_is_missing(string hostname)
    {
        using ActorSystem london = Start(hostname), paris = Start(hostname);
        var log = new ErrorLines(london);
        await using Engine a = new(london), b = new(paris);
        Assert.Empty(log.Lines);

        var told = a.Address.ToString();
        await log.Contains(told, "other machines can't use", "actor-udp.public-hostname");

        // A node on another machine can have the same port, and then advertises the same address.
        a.Transport.Replicas.Add(shard: 7, replica: 2, PeerAddress.Parse(told));
        await log.Contains("Replica 2 of shard 7", told, "means this node", "actor-udp.public-hostname");

        // Nodes on one machine can use such addresses.
        a.Transport.Replicas.Add(shard: 1, replica: 2, b.Address);
        Assert.Equal(MessageResult.Accepted, a.Send(to: 2, [1]));
        await b.Gets(1);
        Assert.Equal(2, log.Lines.Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_public_hostname_nothing_is_logged()
    {
        using var system = Start("0.0.0.0", "public-hostname = localhost");
        var log = new ErrorLines(system);
        await using Engine engine = new(system);

        engine.Transport.Replicas.Add(shard: 1, replica: 1, engine.Address);

        Assert.Equal("localhost", engine.Address.Host);
        Assert.Empty(log.Lines);
    }

    private static ActorSystem Start(string hostname, string settings = "") => ActorSystem.Create("spec", $$"""
        akka { loglevel = ERROR, loggers = [], stdout-loglevel = OFF }
        actor-udp { hostname = "{{hostname}}", port = 0, {{settings}} }
        """);

    private sealed class ErrorLines
    {
        private readonly ConcurrentQueue<string> _lines = [];

        public ErrorLines(ActorSystem system) =>
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Logger(_lines))), typeof(Error));

        public IReadOnlyCollection<string> Lines => _lines;

        public Task Contains(params string[] parts) => Eventually.Holds(
            () => _lines.Any(line => parts.All(part => line.Contains(part, StringComparison.Ordinal))),
            () => $"No line contains {string.Join(" and ", parts)}: {string.Join('\n', _lines)}");

        private sealed class Logger : ReceiveActor
        {
            public Logger(ConcurrentQueue<string> lines) => Receive<Error>(error => lines.Enqueue($"{error.Message}"));
        }
    }
}
