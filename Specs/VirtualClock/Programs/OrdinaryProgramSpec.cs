using System.Net;
using System.Net.Sockets;
using ActorUdp.Hosting;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Votes;
using Tcp = Akka.IO.Tcp;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>What ordinary programs and their libraries do needs no change for a simulation.</summary>
public sealed class OrdinaryProgramSpec : NetworkSpec
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_node_with_ActorUdp_has_its_health_check(bool isAkkaAlone)
    {
        Network.UseAkkaAlone("a", isAkkaAlone);
        var node = Network.CreateHost("a", services => services
            .AddAkka("app", akka => akka.AddHocon("akka.remote.dot-netty.tcp.port = 9000", HoconAddMode.Prepend).WithActorUdp())
            .AddHealthChecks());
        HealthReport report = null!;

        await Until(
            node.Run(async () => report = await node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()));

        Assert.Equal(!isAkkaAlone, report.Entries.ContainsKey(ActorUdpHostingExtensions.HealthCheck));
    }

    [Fact]
    public async Task A_listener_of_Akka_IO_is_bound_without_a_socket()
    {
        var node = Start("a", _ => { });
        var address = new IPEndPoint(IPAddress.Loopback, 9110);

        var bound = await Until(Tcp.Manager(node.System).Ask<Tcp.Bound>(new Tcp.Bind(ActorRefs.Nobody, address)));

        Assert.Equal(address, bound.LocalAddress);
        Assert.Empty(Network.Warnings);
    }

    [Fact]
    public async Task Relative_paths_belong_to_the_program_and_a_file_is_read_in_its_turn()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["app.conf"], "own");
        File.WriteAllText(folder["appsettings.json"], "{}");
        Network.CreateDatabase();
        var node = Network.CreateProgram<PollsController>("a", program => program.ContentRoot = folder.Path);
        var warnings = Network.Warnings.ToArray();
        List<string> found = [];

        await Until(node.Run(async () =>
        {
            found.Add(File.ReadAllText("app.conf"));
            found.Add(await File.ReadAllTextAsync("app.conf"));
            File.Copy("app.conf", "copy.conf");
            using var reader = new StreamReader("copy.conf");
            found.Add(reader.ReadToEnd());
            found.Add(new FileInfo("app.conf").FullName);
        }));

        Assert.Equal(["own", "own", "own", folder["app.conf"]], found);
        Assert.False(File.Exists("app.conf"));
        Assert.Equal(warnings, Network.Warnings);
    }

    [Theory]
    [InlineData("thread")]
    [InlineData("task")]
    [InlineData("work item")]
    public async Task Background_work_that_drops_its_context_still_meets_the_firewall(string kind)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        Network.CreateDatabase();
        var node = Network.CreateProgram<PollsController>("a");
        var outcome = new TaskCompletionSource<Exception?>();

        await Until(node.Run(async () =>
        {
            using var suppressed = ExecutionContext.SuppressFlow();
            if (kind == "thread")
                new Thread(Connect).UnsafeStart();
            else if (kind == "task")
                _ = Task.Run(Connect);
            else
                ThreadPool.UnsafeQueueUserWorkItem(_ => Connect(), null);
        }));

        Assert.Contains("may not connect", (await Until(outcome.Task))?.Message, StringComparison.Ordinal);
        Assert.False(server.Pending());

        void Connect() => outcome.SetResult(
            Record.Exception(() => new TcpClient("127.0.0.1", ((IPEndPoint)server.LocalEndpoint).Port).Dispose()));
    }
}
