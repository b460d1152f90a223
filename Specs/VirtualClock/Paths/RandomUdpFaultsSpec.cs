using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>
/// Draws what a network does to UDP, and what else happens meanwhile. TCP works, so each request must be answered soon.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomUdpFaultsSpec
{
    // 5 and 6: an acknowledgement that couldn't be sent over UDP held back those over TCP.
    // 59 and 68: a datagram that couldn't be sent held back the next Hello, so the handshake counted as moving.
    // 103: after a reset, the answers made Akka dial a caller without an open port.
    // 9157045: a restarted peer answered Hellos, so TCP wasn't tried although its TLS handshake never arrived.
    // 9157075: the first answer to a caller without an open port waited 2 s for the dial.
    // 8157044: attempts to open TCP got rarer, although each had succeeded.
    // 3200050: the connection of an ended process counted as active, because it kept trying to send an acknowledgement.
    // 3200078: TCP was found just before UDP had had its time, and the next attempt waited for a second.
    // 3200388: a restart took no time, so a request reached both processes.
    private static readonly int[] _pastFaults =
        [5, 6, 59, 68, 103, 9_157_045, 9_157_075, 8_157_044, 3_200_050, 3_200_078, 3_200_388];

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_PATH_SEEDS", usual: 18)).Union(_pastFaults)];

    [Theory]
    [MemberData(nameof(Seeds), DisableDiscoveryEnumeration = true)]
    public Task No_request_waits_longer_than_two_seconds_and_twenty_round_trips(int seed) =>
        RandomTalk.Run(seed, isCallerHidden: seed % 2 == 1, dropsOnly: false);

    // In the first three, an idle link has taken a flow with the same fault as its address.
    // In the others, only the answers were dropped, and nothing told the client.
    [Theory]
    [InlineData(404, false)]
    [InlineData(475, false)]
    [InlineData(517, false)]
    [InlineData(3, true)]
    [InlineData(8, true)]
    public Task The_same_holds_for_drops_that_have_once_shown_a_fault(int seed, bool isCallerHidden) =>
        RandomTalk.Run(seed, isCallerHidden, dropsOnly: true);
}
