using static ActorUdp.OutboundState;
using static ActorUdp.Protocol.OutboundInput;

namespace ActorUdp.Protocol;

/// <summary>Inputs of the state machine of an outbound connection.</summary>
internal enum OutboundInput : byte
{
    /// <summary>The owner opened the connection.</summary>
    Open,

    /// <summary>A Retry with a cookie arrived.</summary>
    RetryReceived,

    /// <summary>A Welcome arrived.</summary>
    WelcomeReceived,

    /// <summary>A Reject arrived, or this node has blocked the incarnation that sent a Welcome.</summary>
    RejectReceived,

    /// <summary>A Reset with the connection's token arrived.</summary>
    ResetReceived,

    /// <summary>Another incarnation responds at the peer's address.</summary>
    PeerReplaced,

    /// <summary>A Data datagram of this connection arrived.</summary>
    DataReceived,

    /// <summary>A CLOSE arrived.</summary>
    CloseReceived,

    /// <summary>The network reported that no socket is bound at the peer's address.</summary>
    Refused,

    /// <summary>The peer did not answer the dial in time.</summary>
    DialTimedOut,

    /// <summary>The delay before the next dial is over.</summary>
    BackOffElapsed,

    /// <summary>The peer has not responded for the unreachable timeout, or has refused datagrams for some time.</summary>
    PeerSilent,

    /// <summary>The peer has not responded, or messages have waited for a connection, for the give-up timeout.</summary>
    GiveUp,

    /// <summary>The owner wants to close in order.</summary>
    CloseRequested,

    /// <summary>While closing: all messages are acknowledged.</summary>
    Drained,

    /// <summary>The peer acknowledged the CLOSE.</summary>
    CloseAcknowledged,

    /// <summary>Closing took too long.</summary>
    FlushTimedOut,

    /// <summary>The owner wants to close at once.</summary>
    Aborted,

    /// <summary>The owner needs no connection until it opens it again.</summary>
    Rest,
}

/// <summary>Actions of the state machine of an outbound connection.</summary>
internal enum OutboundAction : byte
{
    /// <summary>Does nothing.</summary>
    None,

    /// <summary>Dials with a new connection ID.</summary>
    Dial,

    /// <summary>Sends a Hello with the cookie.</summary>
    Prove,

    /// <summary>Uses the new cookie for the next Hello.</summary>
    RenewCookie,

    /// <summary>Starts a connection.</summary>
    Establish,

    /// <summary>Reports the peer as unreachable, and waits before the next dial.</summary>
    BackOff,

    /// <summary>Reports the Reject, refuses new messages, and waits before the next dial.</summary>
    AcceptReject,

    /// <summary>
    /// Drops the connection and dials at once. Unacknowledged messages are reported when the peer has answered.
    /// </summary>
    Redial,

    /// <summary>Reports the CLOSE and unacknowledged messages, refuses new messages, and waits before the next dial.</summary>
    AcceptClose,

    /// <summary>Sends a probe soon.</summary>
    ProbeSoon,

    /// <summary>Reports the peer as unreachable, refuses new messages, and continues to probe.</summary>
    Suspend,

    /// <summary>Reports the peer as reachable, and accepts messages again.</summary>
    Resume,

    /// <summary>Reports queued messages as undelivered.</summary>
    ReportGivenUp,

    /// <summary>Drops the connection, reports unacknowledged messages, and waits before the next dial.</summary>
    DropConnection,

    /// <summary>Refuses new messages and flushes the queues.</summary>
    Flush,

    /// <summary>Sends CLOSE until it is acknowledged.</summary>
    SendClose,

    /// <summary>Reports unacknowledged messages and the end of the connection.</summary>
    Finish,

    /// <summary>Reports unacknowledged messages, and forgets the peer.</summary>
    Forget,
}

/// <summary>One row of the table.</summary>
/// <param name="Next">The next state.</param>
/// <param name="Action">The action.</param>
internal readonly record struct OutboundTransition(OutboundState Next, OutboundAction Action);

/// <summary>
/// The state machine of an outbound connection. Pairs that are not in the table are illegal: input from the network gets the
/// verdict <see cref="Verdict.UnexpectedType"/>, other input is ignored.
/// </summary>
internal static class HandshakeTable
{
    private static readonly OutboundTransition?[,] _transitions = Build();

    /// <summary>Finds the transition for an input.</summary>
    /// <param name="state">The current state.</param>
    /// <param name="input">The input.</param>
    /// <param name="transition">The transition.</param>
    /// <returns>False if the input is illegal in this state.</returns>
    public static bool TryFind(OutboundState state, OutboundInput input, out OutboundTransition transition)
    {
        var found = _transitions[(int)state, (int)input];
        transition = found.GetValueOrDefault();
        return found.HasValue;
    }

    private static OutboundTransition?[,] Build()
    {
        var table = new OutboundTransition?[Enum.GetValues<OutboundState>().Length, Enum.GetValues<OutboundInput>().Length];
        foreach (var (from, input, next, action) in Rows)
        {
            Invariant.Check(table[(int)from, (int)input] is null, "the table has each pair of state and input once");
            table[(int)from, (int)input] = new OutboundTransition(next, action);
        }
        return table;
    }

    // A property, because static fields may be initialized later.
    private static (OutboundState From, OutboundInput Input, OutboundState Next, OutboundAction Action)[] Rows =>
    [
        (Idle, Open, Dialing, OutboundAction.Dial),
        (Idle, CloseRequested, Closed, OutboundAction.Finish),
        (Idle, Aborted, Closed, OutboundAction.Finish),

        (Dialing, RetryReceived, Proving, OutboundAction.Prove),
        (Dialing, RejectReceived, BackingOff, OutboundAction.AcceptReject),
        (Dialing, Refused, BackingOff, OutboundAction.BackOff),
        (Dialing, DialTimedOut, BackingOff, OutboundAction.BackOff),
        (Dialing, GiveUp, Dialing, OutboundAction.ReportGivenUp),
        (Dialing, CloseRequested, Dialing, OutboundAction.Flush),
        (Dialing, Drained, Closed, OutboundAction.Finish),
        (Dialing, FlushTimedOut, Closed, OutboundAction.Finish),
        (Dialing, Aborted, Closed, OutboundAction.Finish),
        (Dialing, Rest, Idle, OutboundAction.Forget),

        (Proving, RetryReceived, Proving, OutboundAction.RenewCookie),
        (Proving, PeerReplaced, Dialing, OutboundAction.Dial),
        (Proving, WelcomeReceived, Established, OutboundAction.Establish),
        (Proving, RejectReceived, BackingOff, OutboundAction.AcceptReject),
        (Proving, Refused, BackingOff, OutboundAction.BackOff),
        (Proving, DialTimedOut, BackingOff, OutboundAction.BackOff),
        (Proving, GiveUp, Proving, OutboundAction.ReportGivenUp),
        (Proving, CloseRequested, Proving, OutboundAction.Flush),
        (Proving, Drained, Closed, OutboundAction.Finish),
        (Proving, FlushTimedOut, Closed, OutboundAction.Finish),
        (Proving, Aborted, Closed, OutboundAction.Finish),
        (Proving, Rest, Idle, OutboundAction.Forget),

        (Established, DataReceived, Established, OutboundAction.None),
        (Established, ResetReceived, Dialing, OutboundAction.Redial),
        (Established, PeerReplaced, Dialing, OutboundAction.Redial),
        (Established, CloseReceived, BackingOff, OutboundAction.AcceptClose),
        (Established, Refused, Established, OutboundAction.ProbeSoon),
        (Established, PeerSilent, Suspended, OutboundAction.Suspend),
        (Established, GiveUp, BackingOff, OutboundAction.DropConnection),
        (Established, CloseRequested, Closing, OutboundAction.Flush),
        (Established, Aborted, Closed, OutboundAction.Finish),
        (Established, Rest, Idle, OutboundAction.Forget),

        (Suspended, DataReceived, Established, OutboundAction.Resume),
        (Suspended, ResetReceived, Dialing, OutboundAction.Redial),
        (Suspended, PeerReplaced, Dialing, OutboundAction.Redial),
        (Suspended, CloseReceived, BackingOff, OutboundAction.AcceptClose),
        (Suspended, Refused, Suspended, OutboundAction.ProbeSoon),
        (Suspended, GiveUp, BackingOff, OutboundAction.DropConnection),
        (Suspended, CloseRequested, Closing, OutboundAction.Flush),
        (Suspended, Aborted, Closed, OutboundAction.Finish),
        (Suspended, Rest, Idle, OutboundAction.Forget),

        (BackingOff, BackOffElapsed, Dialing, OutboundAction.Dial),
        (BackingOff, GiveUp, BackingOff, OutboundAction.ReportGivenUp),
        (BackingOff, CloseRequested, BackingOff, OutboundAction.Flush),
        (BackingOff, Drained, Closed, OutboundAction.Finish),
        (BackingOff, FlushTimedOut, Closed, OutboundAction.Finish),
        (BackingOff, Aborted, Closed, OutboundAction.Finish),
        (BackingOff, Rest, Idle, OutboundAction.Forget),

        (Closing, DataReceived, Closing, OutboundAction.None),
        (Closing, Refused, Closing, OutboundAction.ProbeSoon),
        (Closing, Drained, Closing, OutboundAction.SendClose),
        (Closing, CloseAcknowledged, Closed, OutboundAction.Finish),
        (Closing, CloseReceived, Closed, OutboundAction.Finish),
        (Closing, ResetReceived, Closed, OutboundAction.Finish),
        (Closing, PeerReplaced, Closed, OutboundAction.Finish),
        (Closing, FlushTimedOut, Closed, OutboundAction.Finish),
        (Closing, GiveUp, Closed, OutboundAction.Finish),
        (Closing, Aborted, Closed, OutboundAction.Finish),
    ];
}
