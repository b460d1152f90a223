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
        HostSystem.OpenEvents(host.System, happened => _ = happened is PeerRejected rejection && answered.TrySetResult(rejection.Text));
        host.Transport.Register(AnswersName, (in ReceivedPayload message) => answered.TrySetResult(Encoding.UTF8.GetString(message.Payload)));
        host.Transport.Open(address, ChannelKind.Ordinary, NumberNode.EchoName, AnswersName).TrySend(Encoding.UTF8.GetBytes(client));
        _ = Task.Delay(_answerLimit).ContinueWith(_ => answered.TrySetResult($"no answer within {Human.Duration(_answerLimit)}"), TaskScheduler.Default);
        var answer = await answered.Task;
        if (answer != client)
            throw new CommandException(answer);
    }
}
