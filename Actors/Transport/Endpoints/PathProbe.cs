using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>Checks with a single Hello, which creates nothing at the peer, whether datagrams pass in both directions.</summary>
internal static class PathProbe
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    /// <summary>Whether a peer responds over UDP. If so, its sender uses this address when it returns to UDP.</summary>
    /// <param name="core">The transport.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="addresses">How many addresses are asked in turn: the one that it has connected from, and those of its name.</param>
    public static async Task<bool> RespondsOverUdpAsync(TransportCore core, PeerAddress peer, int addresses = 4)
    {
        // .NET tells listeners for traces that a socket connects.
        if (EndpointThread.IsCurrent)
            await Task.Yield();
        var claimed = PeerLocation.ClaimedBy(core, peer);
        List<IPAddress> asked = [];
        try
        {
            while (asked.Count < addresses)
            {
                var resolved = await HostNames.Resolve(
                    core.Environment.Network, core.Listener.NameFamily, peer, asked.LastOrDefault(), avoidsCurrent: true, claimed)
                    .ConfigureAwait(false);
                if (asked.Contains(resolved.Address) || PeerLocation.Find(core, peer, resolved) is not { } endPoint)
                    break;
                if (await RespondsAtAsync(core, peer, endPoint).ConfigureAwait(false))
                {
                    core.FindPeer(peer)?.Probed = new(resolved, claimed is not null && asked.Contains(claimed) ? claimed : null);
                    return true;
                }
                asked.Add(resolved.Address);
            }
        }
        catch (SocketException)
        {
            // The name doesn't resolve.
        }
        return false;
    }

    /// <summary>Whether a peer responds to a socket, whose datagrams a <see cref="DatagramRouter"/> receives.</summary>
    public static async Task<bool> RespondsAsync(TransportCore core, PeerAddress peer, IDatagramSocket socket, SocketAddress to)
    {
        var dial = core.NewOutboundConnection(peer, () => { });
        dial.Open(core.Clock.Now);
        var hello = new byte[core.Protocol.LargestDatagram];
        var length = dial.PollTransmit(hello, core.Clock.Now);
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        core.Probes[dial.LocalConnectionId] = answer;
        try
        {
            var error = socket.SendTo(hello.AsSpan(0, length), to);
            if (socket is not TcpPath && core.FindPeer(peer) is { } link)
                link.HasSmallMtu = error == SocketError.MessageSize;
            if (error != SocketError.Success)
                return false;
            await answer.Task.WaitAsync(_timeout, core.Environment.Time).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            core.Probes.TryRemove(dial.LocalConnectionId, out _);
        }
    }

    /// <summary>Asks with a socket like that of the peer's sender.</summary>
    private static async Task<bool> RespondsAtAsync(TransportCore core, PeerAddress peer, IPEndPoint endPoint)
    {
        if (core.Settings.SendSocket == SendSocketKind.Shared)
            return await RespondsAsync(core, peer, core.Listener, core.Listener.AddressOf(endPoint)).ConfigureAwait(false);
        try
        {
            using var socket = core.Environment.Network.Connect(endPoint, core.Buffers, core.MaximumDatagram);
            socket.Start(new DatagramRouter(core, socket, owner: null, static _ => { }));
            return await RespondsAsync(core, peer, socket, endPoint.Serialize()).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>What the last probe over UDP that was answered has found.</summary>
/// <param name="Answered">The address that answered.</param>
/// <param name="Silent">The address that the peer has connected from, if it didn't answer there.</param>
internal sealed record ProbedAddress(IPEndPoint Answered, IPAddress? Silent);
