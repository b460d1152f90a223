using System.Reflection;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Stands between Akka and its TCP transport, and makes each connection a <see cref="TrainConnection"/>. It changes nothing else.
/// Thread-safe.
/// </summary>
internal sealed class TrainTransport : Transport, IWrappingTransport
{
    /// <summary>The key for the class of the transport below this one.</summary>
    public const string InnerClass = "actor-udp-inner-class";

    private readonly TcpReplacement _node;

    /// <summary>Called by Akka.</summary>
    public TrainTransport(ActorSystem system, Config config)
    {
        var type = Type.GetType(config.GetString(InnerClass), throwOnError: true)!;
        const BindingFlags Flags = BindingFlags.Instance | BindingFlags.Public | BindingFlags.DoNotWrapExceptions;
        Inner = (Transport)Activator.CreateInstance(type, Flags, binder: null, [system, config], culture: null)!;
        _node = TcpReplacement.Of(system)!;
        System = system;
        Config = config;
    }

    public Transport Inner { get; }

    public override string SchemeIdentifier => Inner.SchemeIdentifier;

    public override long MaximumPayloadBytes => Inner.MaximumPayloadBytes;

    public override bool IsResponsibleFor(Address remote) => Inner.IsResponsibleFor(remote);

    public override Task<bool> ManagementCommand(object message) => Inner.ManagementCommand(message);

    public override Task<bool> Shutdown() => Inner.Shutdown();

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var connection = await Inner.Associate(remoteAddress).ConfigureAwait(false);
        return Wrap(connection, dialed: remoteAddress);
    }

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var (address, inner) = await Inner.Listen().ConfigureAwait(false);
        var akka = new TaskCompletionSource<IAssociationEventListener>();
        _ = akka.Task.ContinueWith(
            started => inner.TrySetResult(new Acceptor(started.Result, this)),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return (address, akka);
    }

    private TrainConnection Wrap(AssociationHandle connection, Address? dialed) =>
        new(connection, _node.Socket, MaximumPayloadBytes, dialed);

    private sealed class Acceptor(IAssociationEventListener akka, TrainTransport owner) : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) => akka.Notify(ev is InboundAssociation accepted
            ? new InboundAssociation(owner.Wrap(accepted.Association, dialed: null))
            : ev);
    }
}
