using System.Collections.Concurrent;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>If host names are validated, the key of one node doesn't get a thief the messages of another one.</summary>
public sealed class StolenKeySpec : IAsyncLifetime
{
    private const string Member = """
        akka.cluster { seed-nodes = ["akka.tcp://cluster@real:9000"], downing-provider-class = "" }
        """;

    private readonly SimulatedNetwork _network = new(seed: (int)SpecSeed.Value, SimulatedTime.Virtual);
    private readonly ConcurrentQueue<string> _received = [];
    private readonly Keys _keys = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _network.DisposeAsync();
        _keys.Dispose();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("real", true)]
    [InlineData("victim", false)]
    public async Task A_hidden_process_only_gets_the_messages_of_a_seed_node_with_a_certificate_for_its_name(
        string key, bool gets)
    {
        _network.CreateNat("hidden");
        Start("server", settings: Member);
        Start("hidden", claims: "real", key);

        await Talk("hidden", "real");

        Assert.Equal(gets, _received.Contains("hidden has got a message of server"));
    }

    [Fact]
    public async Task A_thief_gets_no_message_for_a_silent_member()
    {
        var server = Start("server", settings: Member);
        Start("real", settings: Member);
        await _network.Until(() => Cluster.Get(server).SelfMember.Status == MemberStatus.Up, TimeSpan.FromSeconds(30));
        _network.Isolate("real");
        _network.CreateNat("thief");
        Start("thief", claims: "real", key: "victim");

        await Talk("thief", "real");

        Assert.DoesNotContain("thief has got a message of server", _received);
    }

    private ActorSystem Start(string name, string? claims = null, string? key = null, string settings = "")
    {
        var node = _network.CreateNode(name, $"""
            akka.actor.provider = cluster
            akka.loggers = []
            akka.remote.actor-udp.public-hostname = "{claims ?? name}"
            {settings}
            {_keys.For(key ?? name)}
            """);
        node.System.ActorOf(Props.Create(() => new Recorder(name, _received)), "recorder");
        return node.System;
    }

    /// <summary>
    /// For longer than any dial lasts, a node sends to the server, and the server to the host that the node claims to be.
    /// </summary>
    private async Task Talk(string node, string host)
    {
        for (var second = 0; second < 150; second++)
        {
            _network[node].System.ActorSelection("akka.tcp://cluster@server:9000/user/recorder").Tell(node);
            _network["server"].System.ActorSelection($"akka.tcp://cluster@{host}:9000/user/recorder").Tell("server");
            await _network.Advance(TimeSpan.FromSeconds(1));
        }
        Assert.Contains($"server has got a message of {node}", _received);
    }

    private sealed class Recorder(string name, ConcurrentQueue<string> received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Enqueue($"{name} has got a message of {message}");
    }

    private sealed class Keys : IDisposable
    {
        private static readonly DateTimeOffset _from = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

        private readonly CertificateAuthority _authority = new("shop", _from);
        private readonly TempFolder _folder = new();

        /// <summary>The settings of a node with a certificate for a host name.</summary>
        public string For(string name)
        {
            using var certificate = _authority.Issue(name, [name], notBefore: _from);
            var folder = Directory.CreateDirectory(_folder[name]).FullName.Replace('\\', '/');
            File.WriteAllText($"{folder}/tls.crt", CertificateAuthority.ExportPem(certificate));
            File.WriteAllText($"{folder}/tls.key", CertificateAuthority.ExportKeyPem(certificate));
            File.WriteAllText($"{folder}/ca.crt", CertificateAuthority.ExportPem(_authority.Certificate));
            return $$"""
                actor-udp.tls {
                  enabled = on
                  certificate.path = "{{folder}}"
                  trusted-ca = "{{folder}}/ca.crt"
                  validate-certificate-hostname = on
                }
                """;
        }

        public void Dispose()
        {
            _authority.Dispose();
            _folder.Dispose();
        }
    }
}
