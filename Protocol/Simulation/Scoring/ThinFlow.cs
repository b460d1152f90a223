using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// A client that sends single packets at random times, 20 in a second. It shows the loss that other flows cause it.
/// </summary>
internal sealed class ThinFlow : Flow
{
    private readonly SharedPath _path;

    public ThinFlow(SharedPath path)
    {
        _path = path;
        Send();
    }

    public override void OnPacket(Packet packet) => _path.Free(packet);

    private void Send()
    {
        var packet = _path.Rent(this);
        packet.Length = Packet.Largest;
        _path.Send(packet);
        _path.Clock.At(_path.Now + Ms(100 * _path.Random.NextDouble()), Send);
    }
}
