using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Workbench.Soak;

/// <summary>
/// Short-lived clients. Each connects to a node through a relay, sends a message, waits for the answer, and leaves. Every fourth
/// one stays until its process is killed. Half of them advertise an address. The first client of a group at each node comes after
/// a <see cref="HandshakeFlood"/>. Thread-safe.
/// </summary>
/// <param name="names">The names of the nodes.</param>
/// <param name="addressOf">The address by which a node dials another one.</param>
/// <param name="interval">The time between two clients.</param>
/// <param name="tlsFolder">The folder with their certificate. Null: no TLS.</param>
internal sealed class SoakClients(string[] names, Func<int, int, string> addressOf, TimeSpan interval, string? tlsFolder)
{
    /// <summary>The number of clients in a process.</summary>
    private const int GroupSize = 12;

    private const int KilledEvery = 4;

    // Longer than a client waits for its answer, plus the start of its process on a busy machine.
    private static readonly TimeSpan _visitLimit = TimeSpan.FromSeconds(40);

    // Clients may take longer after a fault. They are killed.
    private static readonly TimeSpan _leaveLimit = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<Task> _due = [];
    private readonly List<string> _problems = [];
    private bool _hasFault;

    /// <summary>During a fault, some clients may get no answer.</summary>
    public ClientCounts Counts { get; private set; } = new(0, 0, 0);

    /// <summary>Clients that got no answer although there was no fault.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Starts clients until cancelled. When it returns, all are gone.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            using var group = NodeProcess.Start("clients", NodeProcess.ProgramOf<SoakRun>(SoakClient.VerbName));
            List<Task> visits = [];
            while (visits.Count < GroupSize && !stop.IsCancellationRequested)
            {
                visits.Add(VisitAsync(group, Counts.Started));
                await Task.Delay(interval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            await DueAnswersAsync();
            await Task.WhenAny(Task.WhenAll(visits), Task.Delay(_leaveLimit, CancellationToken.None));
            group.Kill();
            await Task.WhenAll(visits);
        }
    }

    /// <summary>Waits for the answers to all clients that asked before. The next fault begins after that.</summary>
    public Task BeginFaultAsync()
    {
        lock (_gate)
            _hasFault = true;
        return DueAnswersAsync();
    }

    public void EndFault()
    {
        lock (_gate)
        {
            _hasFault = false;
            _due.Clear();
        }
    }

    private Task DueAnswersAsync()
    {
        lock (_gate)
            return Task.WhenAll(_due);
    }

    private async Task VisitAsync(NodeProcess group, int client)
    {
        var name = $"client-{client}";
        var node = client % names.Length;
        var through = (node + 1 + (client / names.Length % (names.Length - 1))) % names.Length;
        Task<string?> asking;
        bool isDue;
        lock (_gate)
        {
            asking = AskAsync(
                "visit", ("client", name), ("address", addressOf(through, node)), ("advertises", client / KilledEvery % 2 == 0),
                ("floods", client % GroupSize < names.Length), ("tls", tlsFolder!));
            Counts = Counts with { Started = client + 1 };
            isDue = !_hasFault;
            if (isDue)
                _due.Add(asking);
        }
        var problem = await asking;
        var isKilled = client % KilledEvery == KilledEvery - 1 || await AskAsync("leave", ("client", name)) is not null;
        lock (_gate)
        {
            Counts = new ClientCounts(Counts.Started, Counts.Answered + (problem is null ? 1 : 0), Counts.Killed + (isKilled ? 1 : 0));
            if (problem is not null && isDue)
                _problems.Add($"{name} got no answer from {names[node]} although there was no fault: {Human.Clean(problem)}");
        }

        // Returns the problem, or null.
        async Task<string?> AskAsync(string command, params (string, JsonNode)[] arguments)
        {
            try
            {
                await group.AskAsync(command, _visitLimit, CancellationToken.None, arguments);
                return null;
            }
            catch (NodeProcessException e)
            {
                return e.Message;
            }
        }
    }
}
