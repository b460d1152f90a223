using ActorUdp.Judge.Runs;
using Usual = ActorUdp.TestKit.Outcomes.Tolerance;

namespace ActorUdp.Judge.Results;

/// <summary>Gives each outcome one of the tolerances that the TestKit's comparison has, too.</summary>
internal static class Tolerance
{
    public static double Of(Outcome outcome) => outcome switch
    {
        Outcome.Timeouts => Usual.OfRequests,
        Outcome.Wait or Outcome.Outage => Usual.OfWaits,
        Outcome.Lost or Outcome.HalfDone or Outcome.Useless or Outcome.Overwritten or Outcome.Memory => Usual.OfMessages,
        Outcome.Ending => Usual.OfShutdowns,
        _ => 0,
    };

    public static double Excess(double value, double reference) => Usual.Excess(value, reference);

    public static bool IsExceeded(Outcome outcome, double value, double reference) => Excess(value, reference) > Of(outcome);
}
