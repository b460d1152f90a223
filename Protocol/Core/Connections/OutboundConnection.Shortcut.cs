using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

// What the owner needs for a ShortcutRule. The path over UDP stays validated meanwhile.
internal sealed partial class OutboundConnection
{
    /// <summary>Whether one of the nodes needs a system call for each datagram.</summary>
    public bool LacksBatches => !HasBatches || Terms.Allows(Features.NoBatches);

    /// <summary>The default without a connection.</summary>
    public Transfer Transfer => _session?.Transfer ?? default;

    /// <inheritdoc cref="ICongestionController.OnPathKind"/>
    public void OnPathKind(bool isStream) => _session?.OnPathKind(isStream);

    /// <inheritdoc cref="SendSession.AwaitEmptyFlight"/>
    public void AwaitEmptyFlight(bool awaits) => _session?.AwaitEmptyFlight(awaits);

    /// <summary>Datagrams take a shortcut from now on.</summary>
    public void EnterShortcut(int datagramSize, MonotonicNanos now) => _session?.OnPathReplaced(datagramSize, now.Value);

    /// <summary>The shortcut has ended. What is in flight there is sent again.</summary>
    public void LeaveShortcut(MonotonicNanos now) => _session?.OnPathReplaced(_knownDatagramSize, now.Value);
}
