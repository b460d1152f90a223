
namespace ActorUdp;

/// <summary>The listener's socket could not be bound. The message contains the address and the cause.</summary>
public sealed class BindException : Exception
{
    /// <summary>Creates the exception.</summary>
    public BindException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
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
