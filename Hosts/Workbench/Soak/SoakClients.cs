using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Numbers;

namespace ActorUdp.Workbench.Soak;

/// <summary>The process of a group of clients. Each client has its own actor system.</summary>
internal static class SoakClient
{
    /// <summary>The hidden verb that runs it.</summary>
    public const string VerbName = "soak-clients";

    private const string AnswersName = "answers";

    // Much longer than an answer takes on a busy machine.
    private static readonly TimeSpan _answerLimit = TimeSpan.FromSeconds(20);

    private static readonly ConcurrentDictionary<string, HostSystem> _hosts = [];

    public static Task RunAsync() => new ProcessCommands()
        .On("visit", command => Task.Run(() => VisitAsync(command)))
        .On("leave", async command => await _hosts[(string)command["client"]!].DisposeAsync())
        .RunAsync();

    /// <summary>Connects to a node, and waits for an answer.</summary>
    private static async Task VisitAsync(JsonObject command)
    {
        var client = (string)command["client"]!;
        var address = (string)command["address"]!;
        var tlsFolder = (string?)command["tls"];
        if ((bool)command["floods"]!)
            HandshakeFlood.Run(PeerAddress.Parse(address), tlsFolder);
        var host = await HostSystem.StartAsync(
            new HostOptions { DefaultName = client, IsClient = !(bool)command["advertises"]!, TlsFolder = tlsFolder });
        _hosts[client] = host;
        var answered = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        HostSystem.OpenEvents(
            host.System, happened => _ = happened is PeerRejected rejection && answered.TrySetResult(rejection.Text));
        host.Transport.Register(
            AnswersName, (in ReceivedPayload message) => answered.TrySetResult(Encoding.UTF8.GetString(message.Payload)));
        host.Transport.Open(address, ChannelKind.Ordinary, NumberNode.EchoName, AnswersName)
            .TrySend(Encoding.UTF8.GetBytes(client));
        _ = Task.Delay(_answerLimit)
            .ContinueWith(_ => answered.TrySetResult($"no answer within {Human.Duration(_answerLimit)}"), TaskScheduler.Default);
        var answer = await answered.Task;
        if (answer != client)
            throw new CommandException(answer);
    }
}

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
                if (Volatile.Read(ref _hasFault))
                    await DueAnswersAsync(); // The fault begins after these answers. More clients would only delay them.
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
            Counts = new ClientCounts(
                Counts.Started, Counts.Answered + (problem is null ? 1 : 0), Counts.Killed + (isKilled ? 1 : 0));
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
