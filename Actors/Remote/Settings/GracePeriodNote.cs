using ActorUdp.Configuration;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Settings;

/// <summary>Tells the operator of a container which <c>grace-period</c> the node assumes.</summary>
internal static class GracePeriodNote
{
    /// <summary>The line for the log; null: none.</summary>
    public static string? For(UdpSettings settings)
    {
        // Whoever followed the advice would turn the long waits on.
        if (!settings.WaitsForBacklogs)
            return null;
        if (settings.IsGracePeriodSet || settings.Platform == Platform.Machine)
            return null;
        return $"This node runs {settings.Platform.Place}, so it assumes that it may live for "
            + $"{SettingUnits.Format(settings.GracePeriod)} after SIGTERM. If your platform allows another time, set "
            + $"actor-udp.grace-period ({Manual.At("docs/guide/deployments.md#how-long-a-node-needs-to-stop")}).";
    }
}
