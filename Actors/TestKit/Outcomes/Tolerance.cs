namespace ActorUdp.TestKit.Outcomes;

/// <summary>
/// By how much an outcome may exceed another by chance. The spread of such figures grows with their square root, so that is the
/// unit. The judge's <c>--calibrate</c> takes the values from Akka alone against itself.
/// </summary>
internal static class Tolerance
{
    public const double OfRequests = 1;
    public const double OfWaits = 1;
    public const double OfMessages = 2;
    public const double OfShutdowns = 0.3;

    public static double Excess(double value, double reference) => (value - reference) / Math.Sqrt(reference + 1);
}
