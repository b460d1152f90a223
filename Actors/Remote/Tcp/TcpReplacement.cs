using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Puts the <see cref="TcpTransport"/> in DotNetty's place at a node with a secret or a mode. The configuration of the actor
/// system doesn't change, because programs create other systems with it.
/// </summary>
internal sealed class TcpReplacement(LocalNode local, IReadOnlyDictionary<string, AkkaSecondPath> questions)
{
    private static readonly ConditionalWeakTable<ActorSystem, TcpReplacement> _all = [];

    public LocalNode Local => local;

    /// <summary>How many transports Akka has created.</summary>
    public int Created { get; set; }

    /// <summary>Whether Akka's remoting has started without a port that ignores the mode.</summary>
    public bool IsComplete => Created == Replaced().Count();

    public static TcpReplacement? Of(ActorSystem system) => _all.TryGetValue(system, out var found) ? found : null;

    /// <summary>Called for each new actor. Changes the one that creates Akka's transports.</summary>
    public Props Apply(Props props, ActorPath path)
    {
        if (local.Tls is not { Node.HasMode: true } || !RemotingInternals.IsEndpointManager(path) || !Replaced().Any())
            return props;
        _all.AddOrUpdate(local.System, this);
        var type = typeof(TcpTransport).AssemblyQualifiedName;
        var own = ConfigurationFactory.ParseString($"transport-class = \"{type}\"");
        return Replaced().Aggregate(props, (changed, one) =>
            RemotingInternals.WithSettings(changed, TransportSections.At(one.Section, own.WithFallback(one.Transport.Config))));
    }

    /// <summary>Returns the connection of the last check of a peer's port, if it is still open.</summary>
    public CheckedConnection? TakeChecked(PeerAddress peer)
    {
        var connection = (CheckedConnection?)questions.Values.FirstOrDefault(asking => asking.Peer == peer)?.TakeChecked();
        if (connection?.IsOpen != false)
            return connection;
        connection.Dispose();
        return null;
    }

    private IEnumerable<(string Section, RemoteSettings.TransportSettings Transport)> Replaced() =>
        local.Provider.RemoteSettings.TransportNames.Zip(local.Provider.RemoteSettings.Transports)
            .Where(one => local.Tls is { Node.HasMode: true } && RemoteDefaults.IsTcp(one.Second.Config));
}
