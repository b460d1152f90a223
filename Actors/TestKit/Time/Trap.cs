using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Stops the application of one system between two steps, so that a fault can hit there. Akka's own actors and the transport
/// continue, so what the application has sent leaves the node. The lock of <see cref="Turns"/> guards it.
/// </summary>
/// <param name="system">The system.</param>
/// <param name="turnsBefore">How many turns of the application run first.</param>
internal sealed class Trap(ActorSystem system, int turnsBefore)
{
    private int _left = turnsBefore;

    public List<Turn> Caught { get; } = [];

    public bool TryCatch(Turn turn)
    {
        if (turn.System != system || !TestKitInternals.IsOfApplication(turn.Dispatcher))
            return false;
        if (_left > 0)
        {
            _left--;
            return false;
        }
        Caught.Add(turn);
        return true;
    }
}
