using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;

namespace ActorUdp.Cli.Demo;

/// <summary>Prints the steps of the demo as they happen, and collects them for <c>--json</c>.</summary>
/// <param name="output">Receives the text.</param>
internal sealed class DemoReport(TextWriter output)
{
    private readonly JsonArray _steps = [];
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly Stopwatch _step = new();

    /// <summary>The title of the current step.</summary>
    private string Current { get; set; } = "";

    public TimeSpan Time => Stopwatch.GetElapsedTime(_started);

    /// <summary>The time since the current step began.</summary>
    public string StepTime => Human.Duration(_step.Elapsed);

    /// <summary>Prints text that isn't a step.</summary>
    public void Print(string text)
    {
        output.WriteLine(text);
        output.WriteLine();
    }

    /// <summary>Runs a step.</summary>
    /// <param name="title">The title of the step. It is printed before the step runs.</param>
    /// <param name="step">Runs the step and returns its result. Throws if the step fails.</param>
    public async Task StepAsync(string title, Func<Task<string>> step)
    {
        Current = $"{_steps.Count + 1}. {title}";
        output.WriteLine(Current);
        _step.Restart();
        var result = await step();
        output.WriteLine($"   {result}");
        output.WriteLine();
        _steps.Add(new JsonObject
        {
            ["step"] = title,
            ["result"] = result,
            ["seconds"] = Math.Round(_step.Elapsed.TotalSeconds, 1),
        });
    }

    /// <summary>Runs the steps.</summary>
    /// <param name="members">The nodes whose logs may explain a failure.</param>
    /// <param name="steps">Throws <see cref="NodeProcessException"/> if a step fails.</param>
    /// <exception cref="CommandException">A step failed. The message says why.</exception>
    public async Task ExplainAsync(IEnumerable<Member> members, Func<Task> steps)
    {
        try
        {
            await steps();
        }
        catch (NodeProcessException e)
        {
            var processes = string.Concat(members.Where(member => member.IsStarted).Select(member => member.Process)
                .Select(member => (member.HasEnded ? $"\nThe process of {member.Name} has ended." : "")
                    + (member.Errors.Length > 0 ? $"\nLast errors in the log of {member.Name}:\n{member.Errors}" : "")));
            throw new CommandException($"the demo failed in step \"{Current}\"\n{e.Message}{processes}", ExitCode.Failure, e);
        }
    }

    public JsonObject ToJson() => new() { ["status"] = "Ok", ["steps"] = _steps, ["seconds"] = Math.Round(Time.TotalSeconds, 1) };
}
