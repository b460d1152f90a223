using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Opens shortcuts with the transport below Akka's remoting, so they need no further port, and have its settings and its TLS. Akka
/// doesn't know of them. Thread-safe.
/// </summary>
internal sealed class ShortcutDialer(LocalNode local) : IShortcutDialer
{
    /// <summary>Null unless it carries trains.</summary>
    public Transport? Transport { get; set; }

    public bool IsOn => Transport is not null && HasOneWay && !MayEndNode;

    /// <summary>Specs lower it, because a busy machine is slower.</summary>
    public double LeastRate { get; set; } = Pacer.HighRate;

    private bool HasOneWay => local.AllowsTcp && local.Provider.RemoteSettings.Transports.Count() == 1;

    // DotNetty ends a node whose TLS handshake fails.
    private bool MayEndNode => local.Tls is { Node.DialsTls: true, Node.HasMode: false };

    public async Task<IShortcutLine?> OpenAsync(PeerAddress peer, ulong connectionId)
    {
        Line? line = null;
        try
        {
            var address = new Address(Transport!.SchemeIdentifier, local.System.Name, peer.Host, peer.Port);
            line = new Line(await Transport.Associate(address).ConfigureAwait(false));
            var patience = TimeSpan.FromTicks(local.Patience.Answer / TimeSpan.NanosecondsPerTick);
            if (await line.RequestAsync(connectionId).WaitAsync(patience).ConfigureAwait(false))
                return line;
        }
        catch (Exception e)
        {
            local.Log.Debug("Transfers to {Node} stay on UDP, because TCP has failed: {Problem}", peer.HostAndPort, e.Message);
        }
        line?.Dispose();
        return null;
    }

    private sealed class Line(AssociationHandle connection) : IShortcutLine, IHandleEventListener
    {
        private readonly TaskCompletionSource<ulong?> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _hasEnded;
        private int _frameLimit;

        public bool IsOpen => !_hasEnded;

        public int DatagramSize => AkkaSocket.MaximumDatagram;

        public async Task<bool> RequestAsync(ulong connectionId)
        {
            connection.ReadHandlerSource.TrySetResult(this);
            if (!connection.Write(ShortcutFrames.Request(connectionId)))
                return false;
            var maximumFrame = await _answer.Task.ConfigureAwait(false);
            _frameLimit = TrainFrames.LimitFor(maximumFrame ?? 0);
            return maximumFrame is not null;
        }

        public bool TryWrite(ReadOnlySpan<byte> train, int segment)
        {
            if (!TrainFrames.TryWrite(connection, train, segment, _frameLimit))
                _hasEnded = true;
            return IsOpen;
        }

        public void Notify(IHandleEvent ev)
        {
            if (ev is not InboundPayload)
                _hasEnded = true;
            _answer.TrySetResult(ev is InboundPayload answer ? ShortcutFrames.AcceptanceIn(answer.Payload) : null);
        }

        public void Dispose()
        {
            _hasEnded = true;
            connection.Disassociate("the shortcut has ended", NoLogger.Instance);
        }
    }
}
