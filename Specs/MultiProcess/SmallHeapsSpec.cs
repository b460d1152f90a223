using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Heaps;
using Xunit.Abstractions;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>
/// A member with a small heap exchanges random messages with up to 30 peers. They run in three processes: one stays healthy, one
/// is paused, and one is killed. Each seed is another run.
/// </summary>
[Collection(Heavy.Name)]
[Trait("Runs", "Audit")]
public sealed class SmallHeapsSpec(ITestOutputHelper output)
{
    private const int LargestMessage = 64 << 20;

    // Only against hangs. One step sends more than a gigabyte, while other specs use the processors.
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(150);

    // Longer than a node waits for the rest of a message whose memory others need.
    private static readonly TimeSpan _pause = TimeSpan.FromSeconds(8);

    [LinuxFact]
    public Task With_128_MiB_no_process_dies_and_each_message_arrives_or_is_reported() => Run(128 << 20);

    [LinuxFact]
    public Task With_256_MiB_no_process_dies_and_each_message_arrives_or_is_reported() => Run(256 << 20);

    [LinuxFact]
    public Task With_768_MiB_no_process_dies_and_each_message_arrives_or_is_reported() => Run(768 << 20);

    [LinuxFact]
    public async Task Beside_a_cache_of_up_to_85_percent_each_message_for_a_healthy_node_arrives()
    {
        const long Heap = 512 << 20;
        var random = new Random((int)SpecSeed.Value);
        var cache = Heap * random.Next(60, 86) / 100;
        var isFast = random.Next(2) == 0;
        using NodeProcess small = NewProcess("small", Heap), healthy = NewProcess("healthy");
        var own = await Start(small, 1, isFast);
        var others = await Start(healthy, random.Next(1, 5), isFast);
        if (random.Next(2) == 0)
            await Reach(small, others);
        await Ask(small, "cache", ("bytes", cache));

        // Each burst needs a part of what is free, as it would with DotNetty.
        for (var burst = 0; burst < 6; burst++)
        {
            await Send(small, new(others, random.Next(), (Heap - cache) / 8, 100_000) { UsesRouters = random.Next(2) == 0 });
            AssertComplete(await Settled(small, own, healthy, mayLoseAnswers: false), others, small);
        }
    }

    [LinuxFact]
    public Task Endless_shared_lists_are_refused_before_JSON_fills_the_heap() => SendSharedLists("json");

    [LinuxFact]
    public Task Endless_shared_lists_are_refused_before_fast_messages_fill_the_heap() => SendSharedLists("fast");

    [LinuxFact]
    public Task Endless_shared_lists_are_refused_before_Hyperion_fills_the_heap() => SendSharedLists("hyperion");

    [LinuxFact]
    public async Task Nothing_of_a_large_text_stays_in_the_heap()
    {
        using var process = NewProcess("small", 192 << 20);

        var result = await Ask(process, "text", ("length", 10 << 20));

        Assert.InRange((long)result["kept"]!, long.MinValue, 4 << 20);
    }

    private static async Task SendSharedLists(string format)
    {
        foreach (var heap in (int[])[128 << 20, 136 << 20, 192 << 20, 256 << 20])
        {
            using var process = NewProcess(format, heap);

            var result = await Ask(process, "shared-lists", ("format", format));

            Assert.False((bool)result["hasRunOut"]!, $"{heap >> 20} MiB: {result["warning"]}");
            Assert.Matches("Tree to .* of this process's heap", (string)result["warning"]!);
        }
    }

    private static NodeProcess NewProcess(string name, long? heap = null)
    {
        var start = NodeProcess.ProgramOf<HeapNodes>(HeapNodes.VerbName);
        if (heap is { } bytes)
            start.Environment["DOTNET_GCHeapHardLimit"] = $"{bytes:X}";
        return NodeProcess.Start(name, start);
    }

    private static Task<JsonObject> Ask(NodeProcess process, string command, params (string Key, JsonNode Value)[] arguments) =>
        process.AskAsync(command, _timeLimit, CancellationToken.None, arguments);

    private static async Task<string[]> Start(NodeProcess process, int nodes, bool isFast) =>
        (await Ask(process, "start", ("nodes", nodes), ("fast", isFast)))["addresses"].Deserialize<string[]>()!;

    private static Task<JsonObject> Reach(NodeProcess process, string[] targets) =>
        Ask(process, "reach", ("targets", JsonSerializer.SerializeToNode(targets)!));

    private static Task<JsonObject> Send(NodeProcess process, HeapTraffic traffic, long fits = long.MaxValue) =>
        Ask(process, "send", ("traffic", JsonSerializer.SerializeToNode(traffic)!), ("fits", fits));

    private static async Task<Dictionary<int, long>> Arrived(NodeProcess recipient, string[] senders)
    {
        var answer = await Ask(recipient, "arrived", ("from", JsonSerializer.SerializeToNode(senders)!));
        return answer["counts"].Deserialize<Dictionary<int, long>>()!;
    }

    /// <summary>Waits until each message of a process has arrived, or is reported.</summary>
    /// <param name="process">The sender.</param>
    /// <param name="nodes">Its nodes.</param>
    /// <param name="recipient">Its recipient.</param>
    /// <param name="mayLoseAnswers">Whether the recipient counts the arrivals. Otherwise, answers count.</param>
    private static async Task<Dictionary<int, HeapTally>> Settled(
        NodeProcess process, string[] nodes, NodeProcess recipient, bool mayLoseAnswers = true)
    {
        using var timeout = new CancellationTokenSource(_timeLimit);
        while (true)
        {
            var tallies = (await Ask(process, "tally"))["tallies"].Deserialize<Dictionary<int, HeapTally>>()!;
            foreach (var (port, count) in mayLoseAnswers ? await Arrived(recipient, nodes) : [])
                tallies[port] = tallies[port] with { Arrived = count };
            if (tallies.Values.All(tally => tally.IsSettled))
                return tallies;
            var open = tallies.Where(tally => !tally.Value.IsSettled);
            var logs = $"{process.Errors}\n{recipient.Name}:\n{recipient.Errors}";
            Assert.False(timeout.IsCancellationRequested, $"{process.Name}: {string.Join(", ", open)}\n{logs}");
            await Task.Delay(200);
        }
    }

    private static void AssertComplete(Dictionary<int, HeapTally> tallies, string[] targets, NodeProcess sender)
    {
        foreach (var target in targets)
        {
            var tally = tallies.GetValueOrDefault(Address.Parse(target).Port!.Value, new());
            Assert.True(tally.IsComplete, $"{sender.Name} to {target}: {tally}\n{sender.Errors}");
        }
    }

    private async Task Run(int heap)
    {
        var random = new Random((int)SpecSeed.Value + (heap >> 20));
        var isFast = random.Next(2) == 0;
        var peers = random.Next(1, 31);
        var pausedNodes = random.Next(peers) / 2;
        var killedNodes = random.Next(peers - pausedNodes) / 2;
        output.WriteLine($"Peers: {peers}, paused: {pausedNodes}, killed: {killedNodes}, fast messages: {isFast}");
        using NodeProcess small = NewProcess("small", heap), healthy = NewProcess("healthy");
        using NodeProcess paused = NewProcess("paused"), killed = NewProcess("killed");

        // 1. Start the nodes. The first healthy one is the other member.
        var addresses = await Task.WhenAll(
            Start(small, 1, isFast),
            Start(healthy, peers - pausedNodes - killedNodes, isFast),
            Start(paused, pausedNodes, isFast),
            Start(killed, killedNodes, isFast));
        var (own, others) = (addresses[0], addresses[1]);
        string[] failing = [.. addresses[2], .. addresses[3]];
        await Ask(small, "join", ("seed", own[0]));
        await Ask(healthy, "join", ("seed", own[0]));
        await Reach(small, [.. others, .. failing]);

        // 2. Peers fail within their messages.
        if (pausedNodes > 0)
            await Send(paused, new(own, random.Next(), heap / 2, Math.Min(heap / 4, LargestMessage)));
        paused.Pause();
        var pause = Task.Delay(_pause);
        if (killedNodes > 0)
            await Send(killed, new(own, random.Next(), heap / 2, Math.Min(heap / 4, LargestMessage)));
        killed.Kill();

        // 3. Each of two bursts is larger than the heap. Meanwhile, the small node has requests for the healthy ones.
        int[] sizes = [1 << 20, Math.Min(heap / 4, LargestMessage), LargestMessage];
        var largest = sizes[random.Next(sizes.Length)];
        await Task.WhenAll(
            Send(small, new(failing, random.Next(), failing is [] ? 0 : heap * 3L / 2, heap / 16)),
            Send(healthy, new(own, random.Next(), heap * 3L / 2, largest), fits: (heap / 4) + (64 << 10)),
            Send(small, new(others, random.Next(), heap / 2, Math.Min(heap / 8, LargestMessage), AwaitsAnswers: true)));
        await pause;
        paused.Resume();

        // 4. Account for all messages.
        var ofSmall = await Settled(small, own, paused);
        var ofHealthy = await Settled(healthy, others, small, mayLoseAnswers: false);
        if (pausedNodes > 0)
            await Settled(paused, addresses[2], small);
        output.WriteLine($"Sent: {ofSmall.Values.Sum(tally => tally.Sent)}");
        output.WriteLine($"Received: {ofHealthy.Values.Sum(tally => tally.Answered)}");
        AssertComplete(ofSmall, others, small);
        AssertComplete(ofHealthy, own, healthy);
        Assert.Equal(2, (int)(await Ask(small, "tally"))["members"]!);
        Assert.Equal(2, (int)(await Ask(healthy, "tally"))["members"]!);
    }
}
