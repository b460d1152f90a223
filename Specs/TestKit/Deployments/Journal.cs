namespace ActorUdp.Specs.TestKit.Deployments;

internal static class Journal
{
    /// <summary>A recovery is one call of the database, and no call times out, however slow a spec makes it.</summary>
    public const string Settings = """
        akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
        akka.persistence.no-snapshot-store.plugin-dispatcher = akka.actor.default-dispatcher
        akka.persistence.journal.plugin = slow-journal
        slow-journal { replay-filter.mode = off, recovery-event-timeout = 1 h, circuit-breaker.call-timeout = 1 h }

        """;
}
