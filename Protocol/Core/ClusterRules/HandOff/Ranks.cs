namespace ActorUdp.Protocol;

/// <summary>How far another member is on its way out.</summary>
internal enum MemberCourse
{
    /// <summary>It is joining or down, so it gets no singleton.</summary>
    Absent,

    Stays,

    /// <summary>It is still Up, but has said that it leaves.</summary>
    WillLeave,

    Leaving,

    Exiting,
}

/// <summary>Another member with a singleton's role, as it is now.</summary>
/// <param name="Member">Identifies it.</param>
/// <param name="Course">Whether it stays.</param>
/// <param name="HasAnnounced">Whether it has said that it will hand its singletons over.</param>
internal readonly record struct Rank<TMember>(TMember Member, MemberCourse Course, bool HasAnnounced);

/// <summary>
/// Decides what the age of the members means for a singleton. It moves to the oldest one that hasn't exited. Pure.
/// </summary>
internal static class Ranks
{
    /// <summary>Whether an older member is handing over singletons that may come to this node.</summary>
    public static bool IsOnItsWay<TMember>(IReadOnlyList<Rank<TMember>> older) => older.Any(one => one.HasAnnounced)
        || (older.Count > 0 && older.All(one => one.Course is MemberCourse.Leaving or MemberCourse.Exiting));

    /// <summary>The leaving members that would get a singleton from this node before one that stays.</summary>
    /// <param name="younger">The oldest first.</param>
    public static IEnumerable<TMember> LeaversAhead<TMember>(IEnumerable<Rank<TMember>> younger) => younger
        .TakeWhile(one => one.Course != MemberCourse.Stays)
        .Where(one => one.Course is MemberCourse.WillLeave or MemberCourse.Leaving)
        .Select(one => one.Member);
}
