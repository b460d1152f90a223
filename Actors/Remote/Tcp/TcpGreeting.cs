using ActorUdp.Endpoints;
using ActorUdp.Security;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>What a dialer has sent to Akka's TCP port, up to its first frame. Without any property: nothing of use.</summary>
/// <param name="First">The payload of that frame, if Akka may get the connection.</param>
/// <param name="Handshake">The handshake of that connection; null without TLS.</param>
/// <param name="Refusal">Why the dialer is refused.</param>
/// <param name="IsNode">Whether a refused dialer has sent something that only a node sends.</param>
/// <param name="Claimed">The address that it claims.</param>
internal readonly record struct TcpGreeting(
    ByteString? First = null, TcpHandshake? Handshake = null, SecureExchangeFailure? Refusal = null, bool IsNode = false,
    PeerAddress? Claimed = null)
{
    private const string NoFrame = "it has sent no valid frame to the TCP port.";

    /// <summary>Reads it. Any bytes are allowed.</summary>
    public static async Task<TcpGreeting> ReadAsync(
        Stream stream, PeerAddress source, TransportTls? tls, ClassicFrames frames, TransportCore? core,
        CancellationToken cancellationToken)
    {
        TcpHandshake? handshake = null;
        TcpGreeting result = default;
        try
        {
            var head = new byte[ClassicFrames.HeadSize];
            await stream.ReadExactlyAsync(head, cancellationToken).ConfigureAwait(false);
            if (tls is not null && ClassicFrames.IsTls(head))
            {
                handshake = new(tls, new(stream, head), source, isDial: false);
                await handshake.RunAsync(cancellationToken).ConfigureAwait(false);
                if (handshake.Failure is { } failure)
                    return new(Refusal: failure, IsNode: handshake.IsAgreed);
                stream = handshake.Stream;
                await stream.ReadExactlyAsync(head, cancellationToken).ConfigureAwait(false);
            }
            if (frames.LengthIn(head) is not (> 0 and <= TcpSettings.SmallestFrameLimit and var length))
            {
                // Without TLS, no handshake has failed.
                return tls is null ? default : new(Refusal: new(SecureExchangeProblem.NoAgreement, NoFrame, ""));
            }
            var bytes = new byte[length];
            await stream.ReadExactlyAsync(bytes, cancellationToken).ConfigureAwait(false);
            var first = UnsafeByteOperations.UnsafeWrap(bytes);
            if (NameQuestion.AnswerTo(first, core) is { } answer)
            {
                await stream.WriteAsync(frames.Of(answer), cancellationToken).ConfigureAwait(false);
                return default;
            }
            if (handshake is not null || tls?.Node.AcceptsPlain != false)
                return first.Span.SequenceEqual(PduInternals.Disassociate) ? default : result = new(first, handshake);
            var origin = PduInternals.NodeIn(first)?.Address;
            var name = origin is { } claimed ? $" It calls itself {claimed.HostAndPort}." : "";
            var text = $"the node has dialed over TCP without TLS, which this node requires.{name} Configure TLS there.";
            result = new(
                Refusal: new(SecureExchangeProblem.NoCertificate, text, ""), IsNode: origin is not null, Claimed: origin);
            await stream.WriteAsync(frames.Of(PduInternals.TlsRequired), cancellationToken).ConfigureAwait(false);
            return result;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // Health checks and other nodes only try whether the port is open.
            return result;
        }
        finally
        {
            if (result.Handshake is null)
                handshake?.Dispose();
        }
    }
}
