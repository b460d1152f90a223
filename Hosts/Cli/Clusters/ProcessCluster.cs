using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Cli.Clusters;

/// <summary>Drives a cluster of processes on this machine, for the demo and the benches. Disposing kills them.</summary>
/// <param name="options">The first <see cref="Options"/>.</param>
/// <param name="cancelled">Cancels all waiting.</param>
/// <param name="hasLedger">Whether the members keep their entries for <see cref="SettleAsync"/>.</param>
internal sealed class ProcessCluster(MemberOptions options, CancellationToken cancelled, bool hasLedger = false) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actorudp-cluster-");
    private LedgerFolder? _ledger;

    /// <summary>Those of new members.</summary>
    public MemberOptions Options { get; set; } = options;

    /// <summary>In the order in which they were added, including those that have ended.</summary>
    public List<Member> Members { get; } = [];

    public Member[] Running => [.. Members.Where(member => member.IsStarted)];

    /// <summary>Creates a folder that is deleted with the cluster. Its path can be quoted in HOCON.</summary>
    public string FolderFor(string name) => _folder.CreateSubdirectory(name).FullName.Replace('\\', '/');

    /// <summary>Adds a member without starting it.</summary>
    public Member Add(string? name = null, Func<MemberOptions, MemberOptions>? change = null, ProcessStartInfo? program = null)
    {
        _ledger ??= hasLedger ? new(FolderFor("ledger")) : null;
        var own = (change?.Invoke(Options) ?? Options) with { Ledger = _ledger?.FullName };
        Members.Add(new Member(name ?? $"node {Members.Count}", own, cancelled) { Program = program ?? MemberNode.Program() });
        return Members[^1];
    }

    public Member[] Add(int count) => [.. Enumerable.Range(0, count).Select(_ => Add())];

    /// <summary>
    /// Starts members at once, and waits until all see each other as up. In an empty cluster, the first starts before the others.
    /// </summary>
    public async Task StartAsync(params Member[] members)
    {
        if (Running is [] && members.Length > 1)
            await StartAsync(members[0]);
        var seed = Running.FirstOrDefault();
        await Task.WhenAll(members.Where(member => member != seed).Select(member => member.StartAsync(seed)));
        await Member.AllSeeAsync(members, Running);
    }

    public Task<JsonObject[]> AllDoAsync(string command, params (string Key, JsonNode Value)[] arguments) => Task.WhenAll(
        Running.Select(member => member.DoAsync(command, [.. arguments.Select(one => (one.Key, one.Value.DeepClone()))])));

    public async Task LeaveAsync(Member member)
    {
        await member.LeaveAsync();
        Kill(member);
    }

    /// <summary>Kills a process with SIGKILL.</summary>
    public void Kill(Member member)
    {
        member.Dispose();
        _ledger?.Add(new Entry(Step.NodeEnded, Stopwatch.GetTimestamp(), member.Name));
    }

    /// <summary>Stops all requests, waits for the last ones, and returns the entries of the ledger.</summary>
    /// <param name="quiet">After this time without a new entry, open requests count as lost.</param>
    public async Task<List<Entry>> SettleAsync(TimeSpan quiet)
    {
        await AllDoAsync("send", ("rate", 0));
        await AllDoAsync("check");
        for (var before = -1L; _ledger!.Length is var now && now != before; before = now)
            await Task.Delay(quiet, cancelled);
        return _ledger.Read();
    }

    /// <summary>Checks a condition every 100 ms until it holds.</summary>
    /// <exception cref="NodeProcessException">It doesn't hold within the limit.</exception>
    public async Task UntilAsync(Func<Task<bool>> holds, TimeSpan limit, Func<string> problem, TimeSpan? interval = null)
    {
        for (var clock = Stopwatch.StartNew(); !await holds(); await Task.Delay(interval ?? Probes.Interval, cancelled))
            Require(clock.Elapsed < limit, problem());
    }

    public static void Require(bool condition, string problem)
    {
        if (!condition)
            throw new NodeProcessException(problem);
    }

    public void Dispose()
    {
        Members.ForEach(member => member.Dispose());
        _ledger?.Dispose();
        if (Directory.Exists(_folder.FullName))
            _folder.Delete(recursive: true);
    }
}
