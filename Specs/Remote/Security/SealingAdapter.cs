using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>
/// An application's own protection: each frame begins with a key, and one with another key ends the connection.
/// </summary>
internal sealed class SealingAdapter : ITransportAdapterProvider
{
    private static readonly SchemeAugmenter _scheme = new("sealed");

    public static string Settings(byte key) => $$"""
        akka.remote.adapters.sealed = "{{typeof(SealingAdapter).FullName}},{{typeof(SealingAdapter).Assembly.GetName().Name}}"
        akka.remote.dot-netty.tcp.applied-adapters = [sealed]
        shop.key = {{key}}

        """;

    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
        new Sealed(wrappedTransport, (byte)system.Settings.Config.GetInt("shop.key"));

    private sealed class Sealed(Transport inner, byte key) : AbstractTransportAdapter(inner), IAssociationEventListener
    {
        private Task<IAssociationEventListener> _listener = null!;

        protected override SchemeAugmenter SchemeAugmenter => _scheme;

        public void Notify(IAssociationEvent ev) => _ = NotifyAsync(ev);

        protected override Task<IAssociationEventListener> InterceptListen(
            Address listenAddress, Task<IAssociationEventListener> listenerTask)
        {
            _listener = listenerTask;
            return Task.FromResult<IAssociationEventListener>(this);
        }

        protected override void InterceptAssociate(
            Address remoteAddress, TaskCompletionSource<AssociationHandle> statusPromise) =>
            _ = AssociateAsync(remoteAddress).ContinueWith(statusPromise.TrySetFromTask, TaskScheduler.Default);

        private async Task NotifyAsync(IAssociationEvent ev) =>
            (await _listener).Notify(
                ev is InboundAssociation inbound ? new InboundAssociation(new Handle(inbound.Association, key)) : ev);

        private async Task<AssociationHandle> AssociateAsync(Address remote) =>
            new Handle(await WrappedTransport.Associate(remote), key);
    }

    private sealed class Handle : AssociationHandle, IHandleEventListener
    {
        private readonly AssociationHandle _inner;
        private readonly byte _key;

        public Handle(AssociationHandle inner, byte key)
            : base(_scheme.AugmentScheme(inner.LocalAddress), _scheme.AugmentScheme(inner.RemoteAddress))
        {
            _inner = inner;
            _key = key;
            _ = ReadHandlerSource.Task.ContinueWith(_ => inner.ReadHandlerSource.SetResult(this), TaskScheduler.Default);
        }

        public override bool Write(ByteString payload) => _inner.Write(ByteString.CopyFrom([_key, .. payload.Span]));

        public void Notify(IHandleEvent ev)
        {
            if (ev is not InboundPayload frame)
                ReadHandlerSource.Task.Result.Notify(ev);
            else if (frame.Payload.Span is [var key, .. var rest] && key == _key)
                ReadHandlerSource.Task.Result.Notify(new InboundPayload(ByteString.CopyFrom(rest)));
            else
                _inner.Disassociate("a frame has another key", NoLogger.Instance);
        }

        [Obsolete("As in Akka")]
        public override void Disassociate() => _inner.Disassociate();
    }
}
