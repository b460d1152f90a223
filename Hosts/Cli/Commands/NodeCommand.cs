using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Lines;
using ActorUdp.Cli.Node;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp node</c>: runs a node until Ctrl-C or SIGTERM.</summary>
internal static class NodeCommand
{
    public static Command Create()
    {
        var listen = Verb.Listen("The address of this node. With port 0, the system chooses a port. Default: 127.0.0.1:0.");
        var name = Verb.Name();
        var peers = Verb.Peers();
        var output = new Option<string?>("--out")
        {
            Description = "The folder for received files. Without it, the node refuses files.",
            HelpName = "DIR",
        };
        var print =
            new Option<bool>("--print") { Description = "Prints received lines to stdout. Without it, the node refuses lines." };
        var dashboard = Verb.Number(
            "--dashboard",
            "The port of a web page that shows all peers, only for this machine. With 0, the system chooses a port.",
            "PORT",
            0,
            ushort.MaxValue);
        var config = Verb.Config();
        var cluster = Verb.ClusterId();
        var tls = Verb.Tls();
        var headers = Verb.Headers();
        var json = Verb.Json();
        var command = new Command("node", "Runs a node that receives files and lines, and answers pings.")
        {
            listen, name, peers, output, print, dashboard, config, cluster, tls, headers, json,
        };
        command.Runs(json, (parsed, interrupted) => RunAsync(
            new HostOptions
            {
                DefaultName = Environment.MachineName,
                Name = parsed.GetValue(name),
                Listen = parsed.GetValue(listen),
                ConfigFile = parsed.GetValue(config),
                ClusterId = parsed.GetValue(cluster),
                TlsFolder = parsed.GetValue(tls),
                Headers = parsed.GetValue(headers),
            },
            parsed.GetValue(peers)!,
            parsed.GetValue(output),
            parsed.GetValue(print),
            parsed.GetValue(dashboard),
            parsed.GetValue(json),
            interrupted));
        return command;
    }

    private static async Task<int> RunAsync(
        HostOptions options, PeerAddress[] peers, string? directory, bool print, int? dashboard, bool json,
        CancellationToken interrupted)
    {
        var folder = directory is null ? null : OpenFolder(directory);
        var log = new NodeLog(json, print);
        using var outputGone = new CancellationTokenSource();
        await using var host = await HostSystem.StartAsync(options, system => HostSystem.OpenEvents(system, log.Event))
            .ConfigureAwait(false);
        if (folder is not null)
            host.Transport.ReceiveStreams(folder);
        var lines = print ? StandardOutput.Open() : null;
        Action<Exception> linesFailed = e =>
        {
            Output.Error($"can't write to stdout: {e.Message}");
            outputGone.Cancel();
        };
        host.Register(LineReceiver.Recipient, Props.Create<LineReceiver>(lines, linesFailed));
        log.Listening(host.Transport);
        await using var server = dashboard is { } port
            ? await DashboardServer.StartAsync(host.System, port).ConfigureAwait(false)
            : null;
        if (server is not null)
            log.Dashboard(server.Urls.Single());
        foreach (var peer in peers)
            _ = Connect(host, peer, interrupted);
        await Ended(interrupted, outputGone.Token).ConfigureAwait(false);
        return outputGone.IsCancellationRequested ? ExitCode.Failure : ExitCode.Success;
    }

    private static StreamFolder OpenFolder(string directory)
    {
        try
        {
            return new StreamFolder(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"--out {directory}: {e.Message}", ExitCode.Failure, e);
        }
    }

    // Events report the result. The transport continues to try.
    private static async Task Connect(HostSystem host, PeerAddress peer, CancellationToken cancellationToken)
    {
        try
        {
            await host.Transport.ConnectAsync(peer, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is PeerUnavailableException or OperationCanceledException)
        {
        }
    }

    private static async Task Ended(CancellationToken interrupted, CancellationToken outputGone)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(interrupted, outputGone);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = either.Token.Register(ended.SetResult);
        await ended.Task.ConfigureAwait(false);
    }

    // Writes text to stderr. JSON goes to stdout, or to stderr if stdout is for received lines.
    private sealed class NodeLog(bool json, bool stdoutIsTaken)
    {
        private readonly TextWriter _target =
            TextWriter.Synchronized(json && !stdoutIsTaken ? System.Console.Out : System.Console.Error);

        public void Listening(UdpTransport transport)
        {
            if (json)
            {
                Write(new JsonObject
                {
                    ["event"] = "Listening",
                    ["address"] = transport.LocalAddress.ToString(),
                    ["name"] = transport.NodeName,
                });
            }
            else
            {
                _target.WriteLine($"listening on {transport.LocalAddress} as {Human.Clean(transport.NodeName)}");
            }
        }

        public void Dashboard(string address)
        {
            if (json)
                Write(new JsonObject { ["event"] = "Dashboard", ["address"] = address });
            else
                _target.WriteLine($"the dashboard is at {address}");
        }

        public void Event(object happened)
        {
            if (json && EventLog.ToJson(happened) is { } line)
                Write(line);
            else if (!json && EventLog.Describe(happened) is { } text)
                _target.WriteLine(text);
        }

        private void Write(JsonObject line)
        {
            _target.WriteLine(line.ToJsonString());
            _target.Flush();
        }
    }
}
