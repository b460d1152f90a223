using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Asks a node at its TCP port whether it has an address. The question is Akka's first frame, which a node without a mode answers
/// with its address. A node with a mode only says yes or no, because the question may come without TLS. The format is frozen.
/// </summary>
internal static class NameQuestion
{
    private const string Asker = "seed-check";

    /// <summary>Asks on a new connection, without TLS.</summary>
    public static async Task<ulong?> AskAsync(TcpSettings settings, Address address, PeerAddress peer)
    {
        try
        {
            using var timeout = new CancellationTokenSource(settings.Timeout);
            using var connection = await settings.ConnectAsync(peer, timeout.Token).ConfigureAwait(false);
            return await AskAsync(settings, connection.Stream, address, peer).ConfigureAwait(false);
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            return null;
        }
    }

    /// <summary>Asks on a connection that has carried no frame yet, and can't carry any afterwards.</summary>
    /// <returns>The UID of another node, or 0 if that isn't known. Null: the node has the address, or doesn't say.</returns>
    public static async Task<ulong?> AskAsync(TcpSettings settings, Stream stream, Address address, PeerAddress peer)
    {
        // With this node's address, Akka would send the messages for this node over that connection, maybe without encryption.
        var nobody = new Address(address.Protocol, Asker, HostFor(address.System, peer), 1);
        try
        {
            using var timeout = new CancellationTokenSource(settings.Timeout);
            await stream.WriteAsync(settings.Frames.Of(PduInternals.Associate(nobody)), timeout.Token).ConfigureAwait(false);
            var head = new byte[ClassicFrames.HeadSize];
            await stream.ReadExactlyAsync(head, timeout.Token).ConfigureAwait(false);
            var answer = new byte[Math.Clamp(settings.Frames.LengthIn(head), 0, TcpSettings.SmallestFrameLimit)];
            await stream.ReadExactlyAsync(answer, timeout.Token).ConfigureAwait(false);
            if (PduInternals.NodeIn(UnsafeByteOperations.UnsafeWrap(answer)) is not var (own, system))
                return PduInternals.OtherNodeIn(answer);
            await stream.WriteAsync(settings.Frames.Of(PduInternals.ShuttingDown), timeout.Token).ConfigureAwait(false);
            return own.IsSameAs(peer) && system == address.System ? null : 0;
        }
        catch (Exception e) when (IsNoAnswer(e))
        {
            return null;
        }
    }

    /// <summary>The answer of a node with a mode; null if a first frame isn't this question. Any bytes are allowed.</summary>
    /// <param name="first">The payload of the frame.</param>
    /// <param name="core">The node's transport; null while it starts.</param>
    public static byte[]? AnswerTo(ByteString first, Endpoints.TransportCore? core) =>
        PduInternals.NodeIn(first) is not ({ Port: 1 } asked, Asker) ? null
        : core?.Services.Remoting!.Addresses.All(own => HostFor(core.Services.System.Name, own) != asked.Host) == true
            ? PduInternals.OtherNode(core.Services.Uid)
            : [.. PduInternals.Disassociate];

    private static bool IsNoAnswer(Exception e) =>
        e is SocketException or IOException or OperationCanceledException or ArgumentException;

    private static string HostFor(string system, PeerAddress node)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{system}@{node.HostAndPort.ToLowerInvariant()}"));
        return $"{Convert.ToHexStringLower(hash, 0, 4)}.invalid";
    }
}
