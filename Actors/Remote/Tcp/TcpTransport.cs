using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Authentication;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Security;
using ActorUdp.Sockets;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Replaces DotNetty where <see cref="TcpReplacement"/> says so. With a mode, it takes connections with and without TLS at one
/// port, so TLS doesn't change the node's address. Akka keeps its own handshake, heartbeats and quarantine. Thread-safe.
/// </summary>
internal sealed class TcpTransport : Transport, IDisposable
{
    private static readonly TimeSpan _pauseAfterError = TimeSpan.FromMilliseconds(100);

    private readonly LocalNode _local;
    private readonly TcpReplacement _replacement;
    private readonly TransportTls? _tls;
    private readonly ConcurrentDictionary<TcpAssociation, bool> _open = new(ReferenceEqualityComparer.Instance);
    private readonly CancellationTokenSource _end = new();
    private readonly TcpDialers _dialers = new();
    private readonly HostCounts _inbound = new();
    private readonly LogLimiter<bool> _logged = new(new(TimeProvider.System));
    private ITcpListener? _listener;

    /// <summary>Called by Akka.</summary>
    public TcpTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        Settings = new(config, TransportEnvironment.Of(system).Network);
        (SchemeIdentifier, MaximumPayloadBytes) = (Settings.Scheme, Settings.Frames.Maximum);
        _replacement = TcpReplacement.Of(system)!;
        _replacement.IsInUse = true;
        _local = _replacement.Local;
        _tls = _local.Tls;
        if (_tls is null)
            Settings.Validate(_local.Section);
        else if (_tls.Node.HasMode)
            _replacement.Created++;
    }

    public TcpSettings Settings { get; }

    public Address Address { get; set; } = null!;

    /// <summary>
    /// The bytes that may wait in a connection. Above that, Akka keeps the messages, and serializes them again.
    /// </summary>
    public long MaximumUnsent => _local.Core?.Services.Settings.OverflowQueue ?? RemoteDefaults.Settings.OverflowQueue;

    public TimeSpan FlushTimeout => Durations.ForTimer(_local.Provider.RemoteSettings.FlushWait);

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _listener = await Settings.ListenAsync().ConfigureAwait(false);
        Address = Settings.AddressOf(System, _listener);
        TaskCompletionSource<IAssociationEventListener> akka = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = AcceptAsync(_listener, akka.Task);
        return (Address, akka);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        ITcpConnection? network = null;
        TcpHandshake? handshake = null;
        using var limit = NewLimit();
        try
        {
            if (!AkkaAddresses.TryToPeer(remoteAddress, out var peer))
                throw new ArgumentException("it has no valid host and port");
            if (_replacement.TakeChecked(peer) is { } ready)
            {
                (network, handshake) = ready;
                network.Configure(Settings.Apply);
            }
            network ??= await Settings.ConnectAsync(peer, limit.Token).ConfigureAwait(false);
            if (_tls is { Node.DialsTls: true } && handshake is null)
            {
                handshake = new(_tls, new(network.Stream), peer, isDial: true);
                await handshake.RunAsync(limit.Token).ConfigureAwait(false);
                if (handshake.Failure is { } failure)
                    throw new AuthenticationException(failure.Text);
            }
            var association = new TcpAssociation(this, remoteAddress, network, handshake, first: null) { Peer = peer };
            _ = RunAsync(association);
            return association;
        }
        catch (Exception e)
        {
            using (network)
                handshake?.Dispose();
            var cause = e is OperationCanceledException ? "no answer in time" : e.Message;
            throw new InvalidAssociationException($"Failed to associate with {remoteAddress}: {cause}");
        }
    }

    public override async Task<bool> Shutdown()
    {
        Dispose();
        await Task.WhenAll(_open.Keys.Select(association => association.CloseAsync())).ConfigureAwait(false);
        return true;
    }

    /// <summary>Closes the port, and ends all handshakes.</summary>
    public void Dispose()
    {
        _end.Cancel();
        _listener?.Dispose();
    }

    /// <summary>Logs a problem of a connection, once a minute for each host.</summary>
    public void Warn(PeerAddress peer, string problem)
    {
        if (_logged.IsDue(true, peer.Host.GetHashCode(StringComparison.Ordinal)))
            _local.Log.Warning("The TCP connection with {Node} {Problem}", peer.HostAndPort, problem.ReplaceLineEndings(" "));
    }

    private CancellationTokenSource NewLimit()
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        limit.CancelAfter(Settings.Timeout);
        return limit;
    }

    private async Task AcceptAsync(ITcpListener listener, Task<IAssociationEventListener> started)
    {
        var akka = await started.ConfigureAwait(false);
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _ = AdmitAsync(await listener.AcceptAsync().ConfigureAwait(false), akka);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // For example, the process has no file descriptor left.
                await Task.Delay(_pauseAfterError).ConfigureAwait(false);
            }
        }
    }

    private async Task AdmitAsync(ITcpConnection network, IAssociationEventListener akka)
    {
        using var owned = network;
        try
        {
            network.Configure(Settings.Apply);
            var from = network.Remote;
            using var visit = _local.Visitors.Add(from.Address);
            var address = from.Address.IsIPv4MappedToIPv6 ? from.Address.MapToIPv4() : from.Address;
            var (host, source) = (HostCounts.HostOf(from.Serialize()), new PeerAddress($"{address}", from.Port));
            var (first, handshake, refusal, isNode, claimed) = await GreetAsync(network.Stream, host, source)
                .ConfigureAwait(false);
            using var encryption = handshake;
            if (refusal is not null && !_end.IsCancellationRequested)
                _local.Core?.Services.Reports.OnFailedHandshake(source, refusal);
            if (refusal is not null && isNode)
                _local.Core?.RefusedDialers.Add(new(address, Uid: 0, claimed, refusal.Text));
            if (first is null)
                return;
            if (!TryCount(host))
            {
                Warn(source, "is refused because of actor-udp.maximum-inbound-connections, or the limit for each host.");
                return;
            }
            var remote = Address.WithHost(TcpSettings.HostOf(address)).WithPort(from.Port);
            var association =
                new TcpAssociation(this, remote, network, handshake, first)
                {
                    Peer = PduInternals.NodeIn(first)?.Address ?? source,
                };
            akka.Notify(new InboundAssociation(association));
            await RunAsync(association).ConfigureAwait(false);
            _inbound.Remove(host);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException)
        {
            // The dialer has ended the connection before its first frame.
        }
    }

    // DotNetty has no limits. Without TLS, they would protect nothing, because anybody may send any message.
    private bool TryCount(ulong host) => _tls?.Settings is { } limits
        ? _inbound.TryAdd(host, limits.MaximumInboundConnectionsPerHost, limits.MaximumInboundConnections)
        : _inbound.TryAdd(host, int.MaxValue, int.MaxValue);

    private async Task<TcpGreeting> GreetAsync(Stream network, ulong host, PeerAddress source)
    {
        using var limit = NewLimit();
        var displaced = new TaskCompletionSource();
        if (_tls is not null)
            _dialers.Add(host, displaced.SetResult);
        var greeting = TcpGreeting.ReadAsync(network, source, _tls, Settings.Frames, _local.Core, limit.Token);
        if (await Task.WhenAny(greeting, displaced.Task).ConfigureAwait(false) != greeting)
            await limit.CancelAsync().ConfigureAwait(false);
        _dialers.Remove(host, displaced.SetResult);
        return await greeting.ConfigureAwait(false);
    }

    private async Task RunAsync(TcpAssociation association)
    {
        _open[association] = true;
        _tls?.Streams[association] = true;
        if (_end.IsCancellationRequested)
            association.Abort();
        await association.RunAsync().ConfigureAwait(false);
        _tls?.Streams.TryRemove(association, out _);
        _open.TryRemove(association, out _);
    }
}
