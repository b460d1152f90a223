using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Results;

/// <summary>
/// By how much an outcome may exceed another by chance. The spread of such figures grows with their square root, so that is the
/// unit. <c>--calibrate</c> takes the values from Akka alone against itself.
/// </summary>
internal static class Tolerance
{
    public static double Of(Outcome outcome) => outcome switch
    {
        Outcome.Timeouts => 1,
        Outcome.Wait => 1,
        Outcome.Outage => 1,
        Outcome.Lost => 2,
        Outcome.HalfDone => 2,
        Outcome.Useless => 2,
        Outcome.Overwritten => 2,
        Outcome.Memory => 2,
        Outcome.Ending => 0.3,
        _ => 0,
    };

    public static double Excess(double value, double reference) => (value - reference) / Math.Sqrt(reference + 1);

    public static bool IsExceeded(Outcome outcome, double value, double reference) => Excess(value, reference) > Of(outcome);
}
