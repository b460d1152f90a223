using ActorUdp.Security;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;

namespace ActorUdp.Judge.Runs;

/// <summary>The settings of a run's nodes. Apart from roles and seed nodes, they are the defaults.</summary>
internal static class NodeConfig
{
    private static readonly string _secret = Secret.Create();

    // If an extension adds its defaults later, Akka creates all serializers again.
    private static readonly Config _defaults = ClusterSharding.DefaultConfig()
        .WithFallback(ClusterSingleton.DefaultConfig())
        .WithFallback(Akka.DistributedData.DistributedData.DefaultConfig())
        .WithFallback(Akka.Persistence.Persistence.DefaultConfig());

    public static ActorSystemSetup OfMember(Cell cell, bool isWorker, IEnumerable<string> seeds, bool logsAll) => Create(
        cell,
        $$"""
        akka.actor.provider = cluster
        akka.cluster {
          roles = [{{(isWorker ? Node.Role : "")}}]
          seed-nodes = [{{string.Join(',', seeds.Select(seed => $"\"{AddressOf(seed)}\""))}}]
          sharding { role = {{Node.Role}}, state-store-mode = ddata, distributed-data.durable.keys = [] }
          singleton.role = {{Node.Role}}
          singleton-proxy.role = {{Node.Role}}
        }
        akka.persistence.journal.plugin = akka.persistence.journal.sql
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.sql
        {{cell.Application.Settings}}
        """,
        logsAll);

    public static ActorSystemSetup OfClient(Cell cell, string hostName, bool logsAll) =>
        Create(cell, $"akka.actor.provider = remote\nakka.remote.actor-udp.public-hostname = {hostName}", logsAll);

    public static string AddressOf(string member) => $"akka.tcp://shop@{member}:{TestKit.SimulatedNetwork.DefaultPort}";

    private static ActorSystemSetup Create(Cell cell, string own, bool logsAll)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loggers = [], loglevel = {{(logsAll ? "INFO" : "WARNING")}}, log-dead-letters = {{(logsAll ? "on" : "off")}} }
            {{JobSerializer.Settings}}
            {{own}}
            {{string.Join('\n', cell.Events.Select(happening => happening.Settings))}}
            {{string.Join('\n', cell.Circumstances.Select(circumstance => circumstance.Settings))}}
            """);
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config.WithFallback(_defaults)));
        return cell.Has(Circumstance.Secret) ? setup.And(new TlsSetup(TlsOptions.FromSecret(() => _secret))) : setup;
    }
}
