using System.Net.Sockets;

namespace ActorUdp;

/// <summary>The listener's socket could not be bound. The message contains the address and the cause.</summary>
public sealed class BindException : Exception
{
    /// <summary>Creates the exception.</summary>
    public BindException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }

    /// <summary>Why a port can't be opened, and what to do, as whole sentences without the settings.</summary>
    internal string Advice => (InnerException as SocketException)?.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "Stop the process that uses it.",
        SocketError.AccessDenied when OperatingSystem.IsWindows() =>
            "Windows has reserved it, for example for Hyper-V, or another "
            + "process has it. Choose a port that 'netsh int ipv4 show excludedportrange protocol=udp' doesn't list.",
        SocketError.AccessDenied =>
            "The system forbids it. Ports below 1024 need a privilege, and a security profile may forbid others.",
        SocketError.AddressNotAvailable => "Its address doesn't belong to this machine. Correct the host name.",
        _ => $"The system says: {InnerException?.Message.TrimEnd('.')}.",
    };
}

/// <summary>The connection to a peer could not be established.</summary>
public sealed class PeerUnavailableException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="reason">Why it is not available.</param>
    /// <param name="message">What happened and what to do, for users.</param>
    /// <param name="reject">The reason that the peer gave if it rejected this node.</param>
    public PeerUnavailableException(PeerAddress peer, UnavailableReason reason, string message, RejectReason? reject = null)
        : base(message)
    {
        Peer = peer;
        Reason = reason;
        Reject = reject;
    }

    /// <summary>The peer.</summary>
    public PeerAddress Peer { get; }

    /// <summary>Why it is not available.</summary>
    public UnavailableReason Reason { get; }

    /// <summary>
    /// The reason that the peer gave. Null unless <see cref="Reason"/> is <see cref="UnavailableReason.Rejected"/>.
    /// </summary>
    public RejectReason? Reject { get; }

    /// <summary>Whether it is known that datagrams can't arrive, unlike with a peer that is silent.</summary>
    internal bool IsRefusal => Reason is UnavailableReason.Refused or UnavailableReason.Unresolvable or UnavailableReason.NoRoute;
}
