using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Failover;

/// <summary>The TCP port for the idle connections of other members. Owned by <see cref="FastFailover"/>.</summary>
internal sealed class FailoverPort(TransportCore core, ILoggingAdapter log, AkkaUid uid) : IDisposable
{
    private readonly UInt128 _ticket = new(core.Services.NewId(), core.Services.NewId());
    private readonly CancellationTokenSource _stopped = new();
    private IDisposable? _listener;
    private int _port;
    private bool _hasFailed;

    private IPAddress Bound => core.Listener.LocalEndPoint.Address;

    /// <summary>An IP address as in <see cref="FailoverMessage.Request"/>.</summary>
    public static UInt128 Encode(IPAddress address) =>
        BinaryPrimitives.ReadUInt128LittleEndian(address.MapToIPv6().GetAddressBytes());

    /// <summary>Opens the port unless it is open.</summary>
    public bool TryOpen()
    {
        try
        {
            var connections = core.Services.Environment.Network.IdleConnections;
            if (_listener is null && !connections.CanReset())
                return false;
            _listener ??= connections.Listen(
                new(Bound, core.Services.Settings.FastFailoverPort), _ticket, uid, out _port, _stopped.Token);
        }
        catch (SocketException e)
        {
            if (!_hasFailed)
            {
                log.Warning(
                    "TCP port {Port} (actor-udp.fast-failover-port) can't be opened: {Cause}. "
                        + "Until it is free, Akka's times apply if this node crashes.",
                    core.Services.Settings.FastFailoverPort, e.Message);
            }
            _hasFailed = true;
        }
        return _listener is not null;
    }

    /// <summary>Answers the request of a member. Null while this port or the UDP port isn't open.</summary>
    public FailoverMessage.Offer? Offer(FailoverMessage.Request request)
    {
        // A UDP port that is closed while this process runs must not confirm a proof.
        if (core.Listener.IsDisabled || !TryOpen())
            return null;
        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, request.Address);
        var dialed = new IPAddress(bytes) is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : new IPAddress(bytes);
        var isOwn = Bound.Equals(IPAddress.Any) || Bound.Equals(IPAddress.IPv6Any)
            ? core.Services.Environment.Network.IdleConnections.IsOwn(dialed)
            : Encode(Bound) == request.Address;
        return new(uid, request.Secret, _port, _ticket, isOwn);
    }

    /// <summary>See <see cref="Sockets.IdleState.Stopped"/>.</summary>
    public void SayStopped() => _stopped.Cancel();

    public void Dispose() => _listener?.Dispose();
}
