namespace ActorUdp.Workbench.Parity;

/// <summary>What a program sees after a step.</summary>
/// <param name="Text">The same for runs that a program can't tell apart.</param>
/// <param name="IsBest">Whether no transport could do better.</param>
/// <param name="Seconds">The time.</param>
/// <param name="Note">Details for people, such as a log line. Not compared.</param>
internal sealed record Outcome(string Text, bool IsBest, double Seconds = 0, string Note = "")
{
    /// <summary>The scenario ended before the step.</summary>
    public static readonly Outcome NotReached = Other("not reached");

    /// <summary>The node's process has ended, or hasn't said what it saw.</summary>
    public static readonly Outcome ProcessFailed = Other("the process failed");

    /// <summary>No answer arrived.</summary>
    public static readonly Outcome NotAnswered = Other("not answered");

    /// <summary>The answer was that the actor doesn't exist.</summary>
    public static readonly Outcome NoSuchActor = Other("no such actor");

    public static Outcome Best(string text) => new(text, IsBest: true);

    public static Outcome Other(string text, string note = "") => new(text, IsBest: false, Note: note);
}
