using System.Text.Json.Nodes;
using System.Threading.Channels;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Processes;

/// <summary>
/// The commands of a program that another one runs as a <c>NodeProcess</c>. Commands, results and events are JSON objects, one
/// per line, on stdin and stdout. The program ends with its stdin, so it can't outlive its parent.
/// </summary>
internal sealed class ProcessCommands
{
    private readonly Dictionary<string, Func<JsonObject, Task<JsonObject>>> _commands = [];
    private readonly CancellationTokenSource _ended = new();

    /// <summary>Cancelled when stdin has ended.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Reports an event. Thread-safe.</summary>
    public static void Tell(JsonObject happened) => System.Console.WriteLine(happened.ToJsonString());

    /// <summary>Adds a command.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="run">Receives the arguments, and returns the result.</param>
    public ProcessCommands On(string name, Func<JsonObject, Task<JsonObject>> run)
    {
        _commands.Add(name, run);
        return this;
    }

    /// <inheritdoc cref="On(string, Func{JsonObject, Task{JsonObject}})"/>
    public ProcessCommands On(string name, Func<JsonObject, JsonObject> run) =>
        On(name, arguments => Task.FromResult(run(arguments)));

    /// <summary>Adds a command without a result.</summary>
    public ProcessCommands On(string name, Func<JsonObject, Task> run) => On(name, async arguments =>
    {
        await run(arguments).ConfigureAwait(false);
        return new JsonObject();
    });

    /// <inheritdoc cref="On(string, Func{JsonObject, Task})"/>
    public ProcessCommands On(string name, Action<JsonObject> run) => On(name, arguments =>
    {
        run(arguments);
        return new JsonObject();
    });

    /// <summary>Runs commands until stdin ends. Each begins when the previous one has ended or waits for something.</summary>
    public async Task RunAsync()
    {
        // The reader's own asynchronous method blocks a thread of the pool. On 2 cores, that would leave one for the work.
        var lines = Channel.CreateUnbounded<string>();
        new Thread(() => Read(lines.Writer)) { IsBackground = true, Name = "commands" }.Start();
        await foreach (var line in lines.Reader.ReadAllAsync().ConfigureAwait(false))
            _ = AnswerAsync((JsonObject)JsonNode.Parse(line)!);
        await _ended.CancelAsync().ConfigureAwait(false);
    }

    private static void Read(ChannelWriter<string> lines)
    {
        using var commands = new StreamReader(System.Console.OpenStandardInput());
        while (commands.ReadLine() is { } line)
            lines.TryWrite(line);
        lines.Complete();
    }

    private async Task AnswerAsync(JsonObject command)
    {
        JsonObject answer;
        try
        {
            answer = await _commands[(string)command["do"]!](command).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            answer = new JsonObject { ["error"] = e is CommandException ? e.Message : e.ToString() };
        }
        answer["id"] = (int?)command["id"];
        Tell(answer);
    }
}
