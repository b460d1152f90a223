using System.Net;
using System.Net.Sockets;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Applications;

/// <summary>No node reaches a real server, however it was created. This runs with and without rewritten assemblies.</summary>
public sealed class RealServerSpec : IDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);

    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public RealServerSpec() => _server.Start();

    public static TheoryData<string, SimulatedTime> Kinds => new()
    {
        { "host", SimulatedTime.Virtual },
        { "start function", SimulatedTime.Virtual },
        { "plain", SimulatedTime.Virtual },
        { "plain", SimulatedTime.Real },
        { "attached", SimulatedTime.Virtual },
        { "attached", SimulatedTime.Real },
    };

    private IPEndPoint Target => (IPEndPoint)_server.LocalEndpoint;

    public void Dispose() => _server.Dispose();

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Neither_an_actor_nor_its_tasks_reach_the_server(string kind, SimulatedTime time)
    {
        await using var network = new SimulatedNetwork(seed: 1, time, _limit);
        var node = Create(network, kind);
        Func<Task>[] ways =
        [
            async () => Connect(),
            () => Task.Run(Connect),
            async () =>
            {
                using var client = new TcpClient(AddressFamily.InterNetwork);
                await client.ConnectAsync("127.0.0.1", Target.Port);
            },
            async () =>
            {
                using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(5) };
                await http.GetAsync($"http://{Target}/");
            },
        ];

        foreach (var way in ways)
        {
            var attempt = RunInActorAsync(network, node, Props.Create<Runner>(), way);
            var refusal = await Assert.ThrowsAnyAsync<Exception>(() => attempt);
            Assert.Contains($"may not connect to {Target}.", refusal.Message, StringComparison.Ordinal);
        }
        Assert.False(_server.Pending());
        Assert.Contains(network.Warnings, warning => warning.Contains($"{Target}", StringComparison.Ordinal));

        // The test itself is outside the simulation.
        Connect();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task An_allowed_server_is_reached(string kind, SimulatedTime time)
    {
        await using var network = new SimulatedNetwork(seed: 1, time, _limit) { AllowedTargets = { $"localhost:{Target.Port}" } };

        await RunInActorAsync(network, Create(network, kind), Props.Create<Runner>(), async () => Connect());

        using var accepted = await _server.AcceptSocketAsync().WaitAsync(_limit);
    }

    [UnixFact]
    public async Task Only_an_allowed_Unix_socket_is_reached()
    {
        using var folder = new TempFolder();
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        server.Bind(new UnixDomainSocketEndPoint(folder["db"]));
        server.Listen();
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual, _limit);

        await Assert.ThrowsAsync<SocketException>(ConnectAsync);
        network.AllowedTargets.Add(folder["db"]);
        await ConnectAsync();

        Task ConnectAsync() => network.Until(network.RunClient(async () =>
        {
            using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            client.Connect(server.LocalEndPoint!);
        }), _limit);
    }

    [Fact]
    public async Task An_actor_with_a_thread_of_its_own_does_not_reach_the_server()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Real, _limit);
        var node = network.CreateNode("a", "own-thread.type = PinnedDispatcher");
        var props = Props.Create<Runner>().WithDispatcher("own-thread");

        await Assert.ThrowsAsync<SocketException>(() => RunInActorAsync(network, node, props, async () => Connect()));

        Assert.False(_server.Pending());
    }

    [Fact]
    public async Task Neither_a_set_up_nor_a_client_reaches_the_server()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual, _limit);

        Assert.Throws<SocketException>(() => network.CreateHost("a", (HostApplicationBuilder _) => Connect()));
        await Assert.ThrowsAsync<SocketException>(() => network.Until(network.RunClient(async () => Connect()), _limit));

        Assert.False(_server.Pending());
    }

    private static SimulatedNode Create(SimulatedNetwork network, string kind) => kind switch
    {
        "host" => network.CreateHost("a", services => services.AddAkka("app", _ => { })),
        "start function" => network.CreateNode("a", Config.Empty, _ => { }),
        "plain" => network.CreateNode("a"),
        _ => network.Attach(ActorSystem.Create("a", network.ConfigFor("a"))),
    };

    private static async Task RunInActorAsync(SimulatedNetwork network, SimulatedNode node, Props props, Func<Task> code)
    {
        var job = new Job(code, new(TaskCreationOptions.RunContinuationsAsynchronously));
        node.System.ActorOf(props).Tell(job);

        // Real threads may do a part of the work, and virtual time doesn't wait for those.
        while (network.Time == SimulatedTime.Virtual && !job.Result.Task.IsCompleted)
            await network.Advance(TimeSpan.Zero);
        await job.Result.Task.WaitAsync(_limit);
    }

    private void Connect()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(Target);
    }

    private sealed record Job(Func<Task> Code, TaskCompletionSource Result);

    private sealed class Runner : ReceiveActor
    {
        public Runner() => Receive<Job>(job => { job.Code().ContinueWith(job.Result.SetFromTask, TaskScheduler.Default); });
    }
}
