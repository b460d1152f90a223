using ActorUdp.Configuration;

namespace ActorUdp.Remote.Settings;

/// <summary>Names the settings with which a member waits longer than by default. .NET's binder sets them without being asked.</summary>
internal static class LongWaits
{
    private const string Binder = "If nobody has chosen that, read the settings with UdpSettings.Bind instead of .NET's binder.";

    /// <summary>The lines for the log.</summary>
    public static IEnumerable<string> Of(UdpSettings settings)
    {
        if (settings.HoldsMessagesLong)
        {
            yield return "actor-udp.hold-messages = on: messages for entities and singletons wait for up to "
                + $"{SettingUnits.Format(settings.GiveUpTimeout)} while their node is silent. {Binder}";
        }
        if (settings.IsGracePeriodSet)
        {
            yield return $"actor-udp.grace-period = {SettingUnits.Format(settings.GracePeriod)}: after SIGTERM, this node waits for the "
                + $"backlogs of its actors within that time. {Binder}";
        }
    }
}
