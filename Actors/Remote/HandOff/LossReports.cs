using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>Warns that a hand-off may lose messages, and names the setting that helps. Thread-safe.</summary>
internal sealed class LossReports(LocalNode local, LeaveBudget budget)
{
    private const string Help = "docs/troubleshooting.md#a-deployment-loses-messages";

    /// <param name="wait">The wait that should have prevented a problem.</param>
    /// <param name="actor">The path of the region, or of the singleton's manager.</param>
    /// <param name="shard">The shard; null if the wait concerns none.</param>
    /// <param name="problem">What has happened.</param>
    /// <param name="waited">In nanoseconds; null if the time doesn't matter.</param>
    /// <param name="moves">False for a passivation, whose time no setting changes.</param>
    public void Report(HandOffWait wait, ActorPath actor, string? shard, string problem, long? waited = null, bool moves = true)
    {
        var type = Uri.UnescapeDataString(actor.Name);
        problem += waited is null ? "" : FormattableString.Invariant($" within {waited / 1e9:0.#} s");
        local.Log.Warning(
            "{ShardType}: {Problem}.{Budget} The hand-off continues, and messages may be lost ({Help}).",
            type, problem, moves ? RemarkOn(wait) : "", Manual.At(Help));
        TransportMetrics.CountHandOffTimeout(local.Metered, wait, type, shard);
    }

    /// <summary>A member hasn't said that its proxies hold their messages.</summary>
    public void OnUnconfirmed(IActorRef manager, Address member, long waited) => Report(
        HandOffWait.Fence, manager.Path, shard: null,
        $"The singleton must move, but {member} hasn't confirmed its last messages", waited);

    public void OnProxyFull(IActorRef proxy, int dropped) => local.Log.Warning(
        "{Recipient} hasn't found the next singleton, so messages may be lost. {Count} don't fit into its buffer, "
            + "and are dead letters ({Help}).",
        proxy.Path.ToStringWithoutAddress(), dropped, Manual.At(Help));

    private string RemarkOn(HandOffWait wait)
    {
        if (budget.IsUsedUp(local.Clock.Now.Value))
            return RemarkOnGracePeriod();
        if (wait != HandOffWait.Drain)
            return "";
        return local.Settings.WaitsForBacklogs
            ? " ActorUdp waits at most 3 s for an actor that gets no new requests, or begins no message. No setting raises that."
            : " ActorUdp waits at most 0.5 s for a moving actor, and longer with actor-udp.lossless-hand-off = on.";
    }

    private string RemarkOnGracePeriod()
    {
        var period = SettingUnits.Format(local.Settings.GracePeriod);
        return local.Settings.IsGracePeriodSet
            ? $" This node has used the time that actor-udp.grace-period = {period} allows for its actors."
            : " This node has no time left to wait. Without actor-udp.grace-period, "
                + $"it assumes that it may live for {period} after SIGTERM.";
    }
}
