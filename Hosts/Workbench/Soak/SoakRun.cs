using System.Diagnostics;
using System.Net;
using System.Text.Json;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.TestKit;
using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Workbench.Soak;

/// <summary>
/// A soak test. Three processes send messages to each other through relays in this process, while faults follow each other, and
/// clients connect and leave. At the end, there are no more faults. All messages must be delivered or reported, and nothing may
/// remain of the clients. On Linux, the last node listens on a unix socket, which its peers dial without a relay.
/// </summary>
internal sealed class SoakRun : IDisposable
{
    public const string PlotName = "soak.svg";

    private const string AnyPort = "127.0.0.1:0";

    private static readonly string[] _names = ["alpha", "beta", "gamma"];
    private static readonly TimeSpan _startLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _drainLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _sampleInterval = TimeSpan.FromSeconds(1);

    // A short run on a busy machine may take longer, until it has had enough messages, clients, faults and samples.
    private static readonly TimeSpan _longestExtension = TimeSpan.FromMinutes(2);
    private const long FewestMessages = 2_000;
    private const int FewestClients = 20;

    /// <summary>Growth that is allowed, because pools, heaps and the number of pool threads follow the load.</summary>
    private static readonly (GrowthBound Bound, Func<SoakSample, double> Value)[] _bounds =
    [
        (new GrowthBound("heap bytes", 16 << 20, 0.2), s => s.Heap),
        (new GrowthBound("RSS bytes", 32 << 20, 0.2), s => s.Rss),
        (new GrowthBound("handles", 10, 0.1), s => s.Handles),
        (new GrowthBound("threads", 6, 0.25), s => s.Threads),
        (new GrowthBound("peers", 10, 0.5), s => s.Outbound),
    ];

    /// <summary>
    /// How much more a node may have after the last client than before the first. Each assembly that it has loaded in between
    /// needs two file descriptors, and the number of pool threads follows the load.
    /// </summary>
    private static readonly (string Name, int Allowed, Func<SoakSample, int> Value)[] _remains =
    [
        ("peers", 0, s => s.Outbound),
        ("inbound connections", 0, s => s.Inbound),
        ("endpoint actors", 0, s => s.Endpoints),
        ("file descriptors", 12, s => s.Handles),
        ("threads", 6, s => s.Threads),
    ];

    /// <summary>What each node sends to each other one.</summary>
    private static readonly NumberSeries[] _series =
    [
        new() { Channel = ChannelKind.Control, Size = 200, Burst = 3, Interval = TimeSpan.FromMilliseconds(20) },
        new() { Channel = ChannelKind.Ordinary, Size = 1_000, Burst = 20, Interval = TimeSpan.FromMilliseconds(20) },
        new() { Channel = ChannelKind.Ordinary, Size = 16 << 10, Burst = 3, Interval = TimeSpan.FromMilliseconds(50) },
        new() { Channel = ChannelKind.Bulk, Size = 1 << 20, Burst = 2, Interval = TimeSpan.FromSeconds(1) },
    ];

    private readonly SoakOptions _options;
    private readonly CancellationToken _interrupted;
    private readonly SoakRecord _record;
    private readonly NodeProcess?[] _nodes = new NodeProcess?[_names.Length];
    private readonly string[] _endPoints = new string[_names.Length];
    private readonly UdpRelay?[,] _relays = new UdpRelay?[_names.Length, _names.Length];
    private readonly List<NodeCounts> _ledgers = [];
    private readonly List<string> _problems = [];
    private readonly string _ledgerFolder;
    private readonly SoakClients _clients;
    private readonly RunCertificates? _certificates;
    private readonly SoakSample[] _before = new SoakSample[_names.Length];
    private readonly DirectoryInfo? _socketFolder = OperatingSystem.IsLinux() ? Directory.CreateTempSubdirectory("soak-") : null;

    public SoakRun(SoakOptions options, CancellationToken interrupted)
    {
        _options = options;
        _interrupted = interrupted;
        _ledgerFolder = Path.Combine(options.Folder, "ledgers");
        _certificates = RunCertificates.If(options.UsesTls);
        _clients = new SoakClients(_names, AddressOf, options.ClientInterval, _certificates?.NodeFolder);
        try
        {
            Directory.CreateDirectory(_ledgerFolder);
            _record = new SoakRecord(options.Folder, _names);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"--out {options.Folder}: {e.Message}", ExitCode.Failure, e);
        }
    }

    /// <param name="progress">Gets the time since the start in seconds.</param>
    public async Task<SoakResult> RunAsync(IWorkProgress progress)
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            await StartAsync();
            using var over = new CancellationTokenSource();
            var clients = _clients.RunAsync(over.Token);
            try
            {
                await TroubleAsync(Stopwatch.GetTimestamp(), progress);
            }
            finally
            {
                await over.CancelAsync();
                await clients;
                _record.EndQuiet();
            }
            await DrainAsync();
            await CheckRemainsAsync();
        }
        catch (NodeProcessException e)
        {
            _problems.Add(Human.Clean(e.Message));
        }
        foreach (var node in _nodes)
        {
            if (node is not null && !await node.EndAsync())
                _problems.Add($"{node.Name} did not end by itself: {node.Errors}");
        }
        return Result(Stopwatch.GetElapsedTime(started));
    }

    public void Dispose()
    {
        foreach (var node in _nodes)
            node?.Dispose();
        foreach (var relay in _relays.Cast<UdpRelay?>().Distinct())
            relay?.Dispose();
        _ledgers.ForEach(node => node.Ledger.Dispose());
        _certificates?.Dispose();
        _record.Dispose();
        _socketFolder?.Delete(recursive: true);
    }

    private async Task StartAsync()
    {
        for (var to = 0; to < _names.Length; to++)
        {
            if (to == _names.Length - 1 && _socketFolder is not null)
            {
                await StartAsync(to, SocketAddress);
                break;
            }

            // With TLS, a node refuses dials to an address other than its own, so it has one relay for all.
            var shared = _certificates is null ? null : new UdpRelay(seed: Seed(to, to));
            foreach (var from in PeersOf(to))
                _relays[from, to] = shared ?? new UdpRelay(seed: Seed(from, to));
            await StartAsync(to, AnyPort);
            foreach (var from in PeersOf(to))
                _relays[from, to]!.Node = IPEndPoint.Parse(_endPoints[to]);
        }
        for (var node = 0; node < _names.Length; node++)
            Send(node);
        if (!await IsSoonAsync(() => _names.Index().All(n => IsConnected(_record.Last(n.Index))), _startLimit))
            throw new NodeProcessException($"the nodes were not connected within {Human.Duration(_startLimit)}");
        for (var node = 0; node < _names.Length; node++)
            _before[node] = _record.Last(node)!;

        // An endpoint actor for each connection, and the listener.
        static bool IsConnected(SoakSample? sample) =>
            sample is { Outbound: var peers, Inbound: var inbound, Endpoints: var actors }
            && peers == _names.Length - 1 && inbound == peers && actors == peers + inbound + 1;
    }

    private static async Task<bool> IsSoonAsync(Func<bool> condition, TimeSpan limit)
    {
        var began = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(began) > limit)
                return false;
            await Task.Delay(_sampleInterval / 10);
        }
        return true;
    }

    private static IEnumerable<int> PeersOf(int node) => Enumerable.Range(0, _names.Length).Except([node]);

    private int IncarnationOf(int node) => _ledgers.Count(ledger => ledger.Node == node);

    private string SocketAddress => $"unix:{_socketFolder}/node.sock";

    /// <summary>The address by which a node is dialed.</summary>
    private string AddressOf(int from, int to) => _relays[from, to]?.Address.HostAndPort ?? SocketAddress;

    private int Seed(int from, int to) => unchecked((_options.Seed * 397) + (from * 31) + (to * 7));

    private async Task StartAsync(int node, string listen)
    {
        var incarnation = IncarnationOf(node) + 1;
        var ledger = Path.Combine(_ledgerFolder, $"{_names[node]}-{incarnation}");
        var advertised = _certificates is not null && _relays[(node + 1) % _names.Length, node]?.Address is { } address
            ? $"actor-udp {{ public-hostname = \"{address.Host}\", public-port = {address.Port} }}\n"
            : "";
        var options = new NumberNodeOptions
        {
            Name = _names[node],
            Origin = (ushort)node,
            Listen = listen,
            Settings = _options.NodeSettings + advertised,
            TlsFolder = _certificates?.NodeFolder,
            Ledger = ledger,
            IsSampled = true,
        };
        var history = _record.Begin(node, incarnation);
        var process = _nodes[node] = NodeProcess.Start(
            _names[node], NodeProcess.ProgramOf<SoakRun>(NumberNode.VerbName), happened => _record.TryTake(history, happened));
        var started = await process.AskAsync(
            "start", _startLimit, CancellationToken.None, ("options", JsonSerializer.SerializeToNode(options)!));
        _endPoints[node] = (string)started["endPoint"]!;
        _ledgers.Add(new NodeCounts(node, incarnation, WasKilled: false, NumberLedger.Open(ledger)));
    }

    private void Send(int node)
    {
        foreach (var peer in PeersOf(node))
        {
            for (var i = 0; i < _series.Length; i++)
            {
                var series = _series[i] with
                {
                    Address = AddressOf(node, peer),
                    Peer = peer,
                    Series = (ushort)((IncarnationOf(node) * _series.Length) + i),
                    Seed = Seed(node, peer) + IncarnationOf(node) + i,
                };
                _nodes[node]!.Do("send", ("node", _names[node]), ("series", JsonSerializer.SerializeToNode(series)!));
            }
        }
    }

    private async Task TroubleAsync(long started, IWorkProgress progress)
    {
        var plan = new FaultPlan(_options.Seed, _names.Length, _options.Pace, _options.UsesTls);
        var self = _record.Begin(_names.Length, 0);
        var (nextSample, isComplete) = (DateTime.UtcNow, false);
        while (!IsOver())
        {
            await PassAsync(plan.NextPause());
            if (IsOver())
                break;
            var fault = plan.Next();
            await _clients.BeginFaultAsync();
            var from = _record.EndQuiet();
            await DoAsync(fault);
            _record.EndFault(fault, from);
            _clients.EndFault();
        }
        if (!isComplete && !_interrupted.IsCancellationRequested)
            _problems.Add($"the run hasn't finished: after {Human.Duration(_longestExtension)} more, it still lacks {Missing()}");

        bool IsOver()
        {
            var beyond = Stopwatch.GetElapsedTime(started) - _options.Duration;
            isComplete = isComplete || (beyond >= TimeSpan.Zero && Missing() is null);
            return isComplete || _interrupted.IsCancellationRequested || beyond >= _longestExtension;
        }

        string? Missing() => !_record.Marks.Any(mark => mark.Kind == FaultKind.Kill) ? "a killed node"
            : _clients.Counts.Started < FewestClients ? $"{FewestClients} clients"
            : _record.Histories.Sum(h => h.Last?.Messages ?? 0) < FewestMessages ? $"{Human.Count(FewestMessages)} messages"
            : !_options.IsShort && GrowthOf(self, _bounds[0]) is null ? "the samples to judge growth"
            : null;

        // Waits, and samples this process meanwhile.
        async Task PassAsync(TimeSpan time)
        {
            var began = Stopwatch.GetTimestamp();
            while (Stopwatch.GetElapsedTime(began) < time && !IsOver())
            {
                if (_nodes.FirstOrDefault(n => n is { Threads: 0 }) is { } dead)
                    throw new NodeProcessException($"{dead.Name} ended by itself: {dead.Errors}");
                if (DateTime.UtcNow >= nextSample)
                {
                    _record.Add(self, NumberNode.OwnFigures());
                    nextSample = DateTime.UtcNow + _sampleInterval;
                    progress.Report(Stopwatch.GetElapsedTime(started).TotalSeconds);
                }
                var left = time - Stopwatch.GetElapsedTime(began);
                await Task.Delay(left < TimeSpan.Zero ? TimeSpan.Zero : left < _sampleInterval / 4 ? left : _sampleInterval / 4);
            }
        }

        async Task DoAsync(Fault fault)
        {
            switch (fault.Kind)
            {
                case FaultKind.Link or FaultKind.Cut:
                    // Unix sockets lose nothing. The fault then affects connections in the other direction.
                    var relay = _relays[fault.Node, fault.Peer] ?? _relays[fault.Peer, fault.Node]!;
                    relay.ToNode.Set(fault.There);
                    relay.FromNode.Set(fault.Back);
                    await PassAsync(fault.Duration);
                    relay.BothWays.Reset();
                    break;
                case FaultKind.Stop when !OperatingSystem.IsWindows():
                    _nodes[fault.Node]!.Pause();
                    try
                    {
                        await PassAsync(fault.Duration);
                    }
                    finally
                    {
                        _nodes[fault.Node]!.Resume();
                    }
                    break;
                case FaultKind.Crash:
                    _nodes[fault.Node]!.Do("crash", ("node", _names[fault.Node]), ("actor", fault.Actor));
                    break;
                case FaultKind.Kill:
                    await KillAsync(fault.Node, () => PassAsync(fault.Duration));
                    break;
                case FaultKind.Certificates:
                    _certificates!.Replace();
                    break;
            }
        }
    }

    private async Task KillAsync(int node, Func<Task> pass)
    {
        var killed = _nodes[node]!;
        _nodes[node] = null;
        killed.Kill();
        killed.Dispose();
        var ledger = _ledgers.FindLastIndex(l => l.Node == node);
        _ledgers[ledger] = _ledgers[ledger] with { WasKilled = true };
        await pass();
        await StartAsync(node, _endPoints[node]);
        Send(node);
    }

    /// <summary>Ends the messages, and waits until all are acknowledged. There are no more faults.</summary>
    private Task DrainAsync() => Task.WhenAll(_nodes.Select(async node =>
    {
        var name = node!.Name;
        await node.AskAsync("stop", _drainLimit, CancellationToken.None, ("node", name));

        // A flush also ends when messages are given up, for example because a restart of the peer is noticed only now.
        var started = Stopwatch.GetTimestamp();
        while (!(bool)(await node.AskAsync(
            "flush", _drainLimit * 2, CancellationToken.None, ("node", name), ("seconds", _drainLimit.TotalSeconds)))["all"]!)
        {
            if (Stopwatch.GetElapsedTime(started) < _drainLimit)
                continue;
            lock (_problems)
            {
                _problems.Add(
                    $"peers of {name} did not acknowledge all messages within {Human.Duration(_drainLimit)} "
                        + "after the last fault");
            }
            return;
        }
    }));

    /// <summary>
    /// Checks that the nodes have freed everything of the clients, at the latest when their connections time out.
    /// </summary>
    private async Task CheckRemainsAsync()
    {
        var limit = (_options.IdleTimeout * 1.5) + TimeSpan.FromSeconds(10);
        if (!await IsSoonAsync(() => !Remains().Any(), limit))
            _problems.AddRange(Remains().Select(r => $"{r}, {Human.Duration(limit)} after the last client"));
    }

    private IEnumerable<string> Remains()
    {
        foreach ((var node, var before) in _before.Index())
        {
            var now = _record.Last(node) ?? before;
            foreach ((var name, var allowed, var value) in _remains)
            {
                if (value(now) > value(before) + allowed)
                    yield return $"{_names[node]} has {value(now)} {name} instead of {value(before)}";
            }
        }
    }

    private SoakResult Result(TimeSpan duration)
    {
        var accounts = SoakAccounts.Of(_ledgers);
        _ledgers.ForEach(node => node.Ledger.Dispose());
        var faults = _record.Marks.CountBy(mark => $"{mark.Kind}".ToLowerInvariant()).OrderBy(kind => kind.Key).ToDictionary();
        var result = new SoakResult(
            _options.Seed, duration.TotalSeconds, _interrupted.IsCancellationRequested, accounts, _clients.Counts, faults,
            _record.Events, _options.IsShort ? [] : [.. Judge()], [.. _problems, .. _clients.Problems], _options.Folder);
        var title = $"ActorUdp soak, seed {_options.Seed}: "
            + $"{Human.Count(accounts.Delivered)} messages delivered, {Human.Count(accounts.Doubled)} doubled, "
            + $"{Human.Count(accounts.LostInSilence)} lost without report";
        File.WriteAllText(Path.Combine(_options.Folder, PlotName), SoakPlot.Draw(_record, _names, title).ToSvg());
        File.WriteAllText(Path.Combine(_options.Folder, "result.json"), JsonResult.Of(result).ToString());
        if (result.IsClean)
            Directory.Delete(_ledgerFolder, recursive: true);
        return result;
    }

    private static Growth? GrowthOf(SampleHistory history, (GrowthBound Bound, Func<SoakSample, double> Value) quantity) =>
        GrowthRule.Judge(quantity.Bound, [.. history.Samples.Select(s => (s.Seconds, quantity.Value(s), s.IsQuiet))]);

    private IEnumerable<Growth> Judge()
    {
        var run = _record.Histories.Max(Lived);
        foreach (var history in _record.Histories.Where(h => GrowthRule.IsLongEnough(Lived(h), run)))
        {
            var name = history.Node < _names.Length ? $"{_names[history.Node]} {history.Incarnation}" : "soak";
            foreach (var quantity in _bounds)
            {
                if (GrowthOf(history, quantity) is { Median: > 0 } growth)
                    yield return growth with { Process = name };
            }
        }

        static double Lived(SampleHistory history) =>
            history.Samples.Count == 0 ? 0 : history.Samples[^1].Seconds - history.Samples[0].Seconds;
    }
}
