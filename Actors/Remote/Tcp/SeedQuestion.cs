using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// Asks a node at its TCP port, without TLS, whether it has a seed node's address. The question is Akka's first frame, which a
/// node without a mode answers with its address. A node with a mode names nothing outside TLS, and only says yes or no.
/// </summary>
internal static class SeedQuestion
{
    private const string Asker = "seed-check";

    public static async Task<ulong?> AskAsync(TcpSettings settings, Address seed, PeerAddress peer)
    {
        // With this node's address, Akka would send the messages for this node over that connection, without encryption.
        var nobody = new Address(seed.Protocol, Asker, HostFor(seed.System, peer), 1);
        try
        {
            using var timeout = new CancellationTokenSource(settings.Timeout);
            using var connection = await settings.ConnectAsync(peer, timeout.Token).ConfigureAwait(false);
            var stream = connection.Stream;
            await stream.WriteAsync(settings.Frames.Of(PduInternals.Associate(nobody)), timeout.Token).ConfigureAwait(false);
            var head = new byte[ClassicFrames.HeadSize];
            await stream.ReadExactlyAsync(head, timeout.Token).ConfigureAwait(false);
            var answer = new byte[Math.Clamp(settings.Frames.LengthIn(head), 0, TcpSettings.SmallestFrameLimit)];
            await stream.ReadExactlyAsync(answer, timeout.Token).ConfigureAwait(false);
            if (PduInternals.NodeIn(UnsafeByteOperations.UnsafeWrap(answer)) is not var (own, system))
                return PduInternals.OtherNodeIn(answer);
            await stream.WriteAsync(settings.Frames.Of(PduInternals.ShuttingDown), timeout.Token).ConfigureAwait(false);
            return own.IsSameAs(peer) && system == seed.System ? null : 0;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The answer of a node with a mode; null if a first frame isn't this question. Any bytes are allowed.</summary>
    /// <param name="first">The payload of the frame.</param>
    /// <param name="core">The node's transport; null while it starts.</param>
    public static byte[]? AnswerTo(ByteString first, Endpoints.TransportCore? core) =>
        PduInternals.NodeIn(first) is not ({ Port: 1 } asked, Asker) ? null
        : core?.Remoting!.Addresses.All(own => HostFor(core.System.Name, own) != asked.Host) == true
            ? PduInternals.OtherNode(core.Uid)
            : [.. PduInternals.Disassociate];

    private static string HostFor(string system, PeerAddress node)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{system}@{node.HostAndPort.ToLowerInvariant()}"));
        return $"{Convert.ToHexStringLower(hash, 0, 4)}.invalid";
    }
}
