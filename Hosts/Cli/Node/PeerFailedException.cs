using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Node;

/// <summary>The connection to a peer failed.</summary>
internal sealed class PeerFailedException(PeerUnavailableException cause, string advice = "")
    : CommandException(Describe(cause) + advice, Console.ExitCode.Failure, cause)
{
    /// <summary>The reason in the output of <c>--json</c>.</summary>
    public string Reason { get; } = cause.Reject?.ToString() ?? cause.Reason.ToString();

    // The message of a rejection already contains the reason.
    private static string Describe(PeerUnavailableException cause) =>
        Human.Clean(cause.Message).Replace("in UdpTransport.ConfigureWebSocket", "with --header", StringComparison.Ordinal)
        + (cause.Reject is null ? $" ({cause.Reason})" : "");
}
