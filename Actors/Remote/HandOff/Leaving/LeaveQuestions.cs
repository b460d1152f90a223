namespace ActorUdp.Remote.HandOff;

/// <summary>
/// What leaving nodes ask other members. The questions are IDs of <c>Identify</c>, so Akka answers those that a node doesn't
/// know, with the same ID. These texts are frozen, because releases exchange them.
/// </summary>
internal static class LeaveQuestions
{
    /// <summary>The name of the system actor that answers.</summary>
    public const string Recipient = "actor-udp-leave";

    /// <summary>The answer has the ID <see cref="Leaves"/> if the member doesn't stay.</summary>
    public const string Stays = "stays", Leaves = "leaves";

    /// <summary>
    /// The sender will hand its singletons over. A member that is about to exit answers afterwards, and all others let the sender
    /// exit first. The answer has the ID <see cref="Hold"/>. Since 0.9.0.
    /// </summary>
    public const string Exits = "exits";

    /// <summary>
    /// The same, but the answer only comes when the member's proxies send no more messages to those singletons.
    /// </summary>
    public const string Hold = "hold";

    /// <summary>
    /// Followed by the path of a singleton that is about to stop. The answer comes when its proxies hold. Since 0.9.0.
    /// </summary>
    public const string HoldNow = "hold-now ";

    /// <summary>
    /// The answer has the ID <see cref="Hold"/>, and comes when the member has seen the sender's removal. Since 0.10.0.
    /// </summary>
    public const string Removed = "removed";
}
