using System.Net;
using System.Reflection;
using ActorUdp.Configuration;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Stands between Akka and its TCP transport, and makes each connection a <see cref="BatchConnection"/>. It also sees who
/// reaches the port, if DotNetty serves that. Thread-safe.
/// </summary>
internal sealed class BatchTransport : Transport, IWrappingTransport
{
    /// <summary>The key for the class of the transport below this one.</summary>
    public const string InnerClass = "actor-udp-inner-class";

    /// <summary>The key that says whether connections carry batches.</summary>
    public const string HasBatches = "actor-udp-has-batches";

    private readonly TcpReplacement _node;
    private readonly bool _hasBatches;

    // With Akka's own TLS settings, DotNetty ends a node whose dial fails in the handshake. Null with other settings.
    private readonly TcpTransport? _safeDialer;

    /// <summary>Called by Akka.</summary>
    public BatchTransport(ActorSystem system, Config config)
    {
        var type = Type.GetType(config.GetString(InnerClass), throwOnError: true)!;
        const BindingFlags Flags = BindingFlags.Instance | BindingFlags.Public | BindingFlags.DoNotWrapExceptions;
        Inner = (Transport)Activator.CreateInstance(type, Flags, binder: null, [system, config], culture: null)!;
        _node = TcpReplacement.Of(system)!;
        _hasBatches = config.GetBoolean(HasBatches);
        _node.Socket.Connections.AreOffered |= _hasBatches && _node.Local.Path != PathKind.Udp;
        if (_hasBatches && _node.Local.Tls is { Node.DialsTls: true } && Inner is not TcpTransport)
            _safeDialer = new(system, config);
        System = system;
        Config = config;
    }

    public Transport Inner { get; }

    public override string SchemeIdentifier => Inner.SchemeIdentifier;

    public override long MaximumPayloadBytes => Inner.MaximumPayloadBytes;

    public override bool IsResponsibleFor(Address remote) => Inner.IsResponsibleFor(remote);

    public override Task<bool> ManagementCommand(object message) => Inner.ManagementCommand(message);

    public override async Task<bool> Shutdown()
    {
        var ofDialer = _safeDialer?.Shutdown() ?? Task.FromResult(true);
        var results = await Task.WhenAll(Inner.Shutdown(), ofDialer).ConfigureAwait(false);
        return results[0];
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        // UDP has checked that node's certificate by the same rules. So a try of TCP needs nothing of DotNetty.
        var dialer = _safeDialer is not null && _node.Local.HearsOverUdp(remoteAddress) ? _safeDialer : Inner;
        var connection = await dialer.Associate(remoteAddress).ConfigureAwait(false);
        return _hasBatches ? new BatchConnection(connection, _node.Socket, MaximumPayloadBytes, remoteAddress) : connection;
    }

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var (address, inner) = await Inner.Listen().ConfigureAwait(false);
        _safeDialer?.Address = address;
        var akka = new TaskCompletionSource<IAssociationEventListener>();
        _ = akka.Task.ContinueWith(
            started => inner.TrySetResult(new Acceptor(started.Result, this)),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return (address, akka);
    }

    private AssociationHandle Accept(AssociationHandle connection)
    {
        var visit = Inner is not TcpTransport && IPAddress.TryParse(connection.RemoteAddress.Host, out var source)
            ? _node.Local.Visitors.Add(source)
            : null;
        if (_hasBatches)
            return new BatchConnection(connection, _node.Socket, MaximumPayloadBytes, dialed: null) { Visit = visit };
        visit?.Dispose();
        return connection;
    }

    private sealed class Acceptor(IAssociationEventListener akka, BatchTransport owner) : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) => akka.Notify(ev is InboundAssociation accepted
            ? new InboundAssociation(owner.Accept(accepted.Association))
            : ev);
    }
}
