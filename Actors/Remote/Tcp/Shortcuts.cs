using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Opens and accepts a node's shortcuts. They use the transport below Akka's remoting, so they need no further port, and have its
/// settings and its TLS. Thread-safe.
/// </summary>
internal sealed class Shortcuts(LocalNode local) : IShortcutDialer
{
    private readonly ConcurrentDictionary<ShortcutEnd, bool> _open = new();
    private volatile bool _isClosed;

    /// <summary>Null unless it carries trains.</summary>
    public Transport? Transport { get; set; }

    public bool IsOn => Transport is not null && HasOneWay && !MayEndNode;

    /// <summary>Specs lower it, because a busy machine is slower.</summary>
    public double LeastRate { get; set; } = Pacer.HighRate;

    // Without TLS, it needs nothing of DotNetty, which would copy each frame once more.
    private Transport Dialing => field ??= local.Tls is null && Transport is not TcpTransport
        ? new TcpTransport(local.System, Transport!.Config)
        : Transport!;

    private bool HasOneWay => local.AllowsTcp && local.Provider.RemoteSettings.Transports.Count() == 1;

    // DotNetty ends a node whose TLS handshake fails.
    private bool MayEndNode => local.Tls is { Node.DialsTls: true, Node.HasMode: false };

    public async Task<IShortcutLine?> OpenAsync(PeerAddress peer, ulong connectionId)
    {
        Line? line = null;
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            var address = new Address(Dialing.SchemeIdentifier, local.System.Name, peer.Host, peer.Port);
            line = new Line(await Dialing.Associate(address).ConfigureAwait(false), _open);
            var patience = TimeSpan.FromTicks(local.Patience.Answer / TimeSpan.NanosecondsPerTick);
            if (await line.RequestAsync(connectionId).WaitAsync(patience).ConfigureAwait(false) && !_isClosed)
                return line;
        }
        catch (Exception e)
        {
            local.Log.Debug("Transfers to {Node} stay on UDP, because TCP has failed: {Problem}", peer.HostAndPort, e.Message);
        }
        line?.Dispose();
        return null;
    }

    /// <summary>Answers a request. Returns null if this node has no such connection over UDP.</summary>
    public ShortcutEnd? TryAccept(ulong connectionId, AssociationHandle connection)
    {
        var mayAccept = local.HasTransport && IsOn && !_isClosed;
        if (!mayAccept || local.Inbound.Find(connectionId) is not { } link)
            return null;
        var reader = new ShortcutReader(link, connection, _open);
        link.ReplaceShortcut(reader);

        // That connection may have ended meanwhile.
        if (local.Inbound.Contains(link))
            connection.Write(ShortcutFrames.Acceptance(Transport!.MaximumPayloadBytes));
        else
            reader.Dispose();
        return reader;
    }

    /// <summary>Call it before the transport shuts down. DotNetty warns about connections that are still open then.</summary>
    public async Task CloseAsync()
    {
        _isClosed = true;
        ShortcutEnd[] open = [.. _open.Keys];
        Array.ForEach(open, end => end.Dispose());

        // DotNetty closes them at once. A dialer's connection waits for its peer, and no message depends on that.
        var closed = Task.WhenAll(open.OfType<ShortcutReader>().Select(end => end.Ended));
        await closed.WaitAsync(local.Provider.RemoteSettings.FlushWait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class Line(AssociationHandle connection, ConcurrentDictionary<ShortcutEnd, bool> open)
        : ShortcutEnd(connection, open), IShortcutLine
    {
        private readonly TaskCompletionSource<ulong?> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _frameLimit;

        public int DatagramSize => AkkaSocket.MaximumDatagram;

        public async Task<bool> RequestAsync(ulong connectionId)
        {
            Connection.ReadHandlerSource.TrySetResult(this);
            Connection.Write(ShortcutFrames.Request(connectionId));
            await Task.WhenAny(_answer.Task, Ended).ConfigureAwait(false);
            if (!IsOpen || await _answer.Task.ConfigureAwait(false) is not { } maximumFrame)
                return false;
            _frameLimit = TrainFrames.LimitFor(maximumFrame);
            return true;
        }

        public bool TryWrite(ReadOnlySpan<byte> train, int segment)
        {
            if (IsOpen && !TrainFrames.TryWrite(Connection, train, segment, _frameLimit))
                Dispose();
            return IsOpen;
        }

        protected override void OnFrame(ByteString payload) => _answer.TrySetResult(ShortcutFrames.AcceptanceIn(payload));
    }
}
