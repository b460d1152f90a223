namespace ActorUdp.Workbench.Bench.Rates;

/// <summary>Receives the messages of a <see cref="Timetable"/>.</summary>
internal sealed class TimingActor : UntypedActor
{
    /// <summary>Its name.</summary>
    public const string Recipient = "timing";

    protected override void OnReceive(object message) => Timetable.Arrive();
}
