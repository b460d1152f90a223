using System.Runtime.CompilerServices;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Puts the <see cref="TcpTransport"/> in DotNetty's place wherever it can replace that, and the
/// <see cref="BatchTransport"/> above either. The configuration of the actor system doesn't change, because programs create
/// other systems with it.
/// </summary>
internal sealed class TcpReplacement(LocalNode local, IReadOnlyDictionary<string, AkkaSecondPath> questions, AkkaSocket socket)
{
    private static readonly ConditionalWeakTable<ActorSystem, TcpReplacement> _all = [];

    public LocalNode Local => local;

    public AkkaSocket Socket => socket;

    /// <summary>Whether Akka has created a <see cref="TcpTransport"/>.</summary>
    public bool IsInUse { get; set; }

    /// <summary>How many transports with a mode Akka has created.</summary>
    public int Created { get; set; }

    /// <summary>Whether Akka's remoting has started without a port that ignores the mode.</summary>
    public bool IsComplete => Created == local.Provider.RemoteSettings.Transports.Count(HasMode);

    public static TcpReplacement? Of(ActorSystem system) => _all.TryGetValue(system, out var found) ? found : null;

    /// <summary>Called for each new actor. Changes the one that creates Akka's transports.</summary>
    public Props Apply(Props props, ActorPath path)
    {
        if (!RemotingInternals.IsEndpointManager(path))
            return props;
        _all.AddOrUpdate(local.System, this);
        var settings = local.Provider.RemoteSettings;
        foreach (var (section, transport) in settings.TransportNames.Zip(settings.Transports))
        {
            if (ChangesOf(section, transport) is { } own)
                props = RemotingInternals.WithSettings(props, TransportSections.At(section, own.WithFallback(transport.Config)));
        }
        return props;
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

    private Config? ChangesOf(string section, RemoteSettings.TransportSettings transport)
    {
        var isReplaced = HasMode(transport) || CanReplace(section, transport);
        var type = isReplaced ? typeof(TcpTransport).AssemblyQualifiedName : transport.TransportClass;
        var isDotNetty = PduInternals.IsDotNetty(transport.TransportClass);

        // An adapter must see all that passes.
        var hasBatches = isDotNetty && transport.Adapters.Count == 0;
        if (!hasBatches && (isReplaced || !isDotNetty))
            return isReplaced ? ConfigurationFactory.ParseString($"transport-class = \"{type}\"") : null;
        return ConfigurationFactory.ParseString($"""
            transport-class = "{typeof(BatchTransport).AssemblyQualifiedName}"
            {BatchTransport.InnerClass} = "{type}"
            {BatchTransport.HasBatches} = {(hasBatches ? "on" : "off")}
            """);
    }

    private bool HasMode(RemoteSettings.TransportSettings transport) =>
        local.Tls is { Node.HasMode: true } && RemoteDefaults.IsTcp(transport.Config);

    // It copies each byte less often than DotNetty. That one stays for Akka's own TLS, and for those who have tuned it.
    private bool CanReplace(string section, RemoteSettings.TransportSettings transport)
    {
        var isPlain = local.Tls is null && !transport.Config.GetBoolean("enable-ssl");
        var isDotNetty = PduInternals.IsDotNetty(transport.TransportClass) && RemoteDefaults.IsTcp(transport.Config);
        if (!isPlain || !isDotNetty)
            return false;
        return !TcpOnlySettings.TunesDotNetty(local.System.Settings.Config, section);
    }
}
