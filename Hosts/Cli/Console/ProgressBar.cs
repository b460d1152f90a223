using Spectre.Console;

namespace ActorUdp.Cli.Console;

/// <summary>Receives the progress of long-running work. Only one thread may call it at a time.</summary>
internal interface IWorkProgress
{
    /// <param name="done">The completed amount, in the unit of the total of <see cref="ProgressBar.RunAsync{T}"/>.</param>
    void Report(double done);
}

/// <summary>Shows a bar with rate and remaining time on stderr. Shows nothing if stderr isn't a terminal.</summary>
internal static class ProgressBar
{
    /// <summary>Runs <paramref name="work"/> and shows its progress.</summary>
    /// <param name="wanted">False: no bar, for example with <c>--json</c>.</param>
    /// <param name="title">The text to the left of the bar.</param>
    /// <param name="total">The total amount. Null: unknown, so only the rate is shown.</param>
    /// <param name="work">The work. It reports its progress to the argument.</param>
    /// <param name="isBytes">Whether amounts are in bytes. Otherwise, the title names the unit.</param>
    public static async Task<T> RunAsync<T>(
        bool wanted, string title, double? total, Func<IWorkProgress, Task<T>> work, bool isBytes = true)
    {
        if (!wanted || System.Console.IsErrorRedirected)
            return await work(SilentProgress.Instance).ConfigureAwait(false);
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(System.Console.Error) });
        ProgressColumn[] columns = total is null
            ? [new TaskDescriptionColumn(), new SpinnerColumn(), new TransferSpeedColumn()]
            :
            [
                new TaskDescriptionColumn(),
                new ProgressBarColumn(),
                new PercentageColumn(),
                .. Rate(isBytes),
                new RemainingTimeColumn(),
            ];
        return await console.Progress().AutoClear(true).Columns(columns).StartAsync(async context =>
        {
            var task = context.AddTask(Markup.Escape(title), maxValue: Math.Max(total ?? double.MaxValue, 1));
            task.IsIndeterminate = total is null;
            return await work(new Bar(task)).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    private static ProgressColumn[] Rate(bool isBytes) => isBytes ? [new TransferSpeedColumn()] : [];

    private sealed class Bar(ProgressTask task) : IWorkProgress
    {
        public void Report(double done) => task.Value = done;
    }
}

/// <summary>Ignores the progress.</summary>
internal sealed class SilentProgress : IWorkProgress
{
    public static readonly SilentProgress Instance = new();

    public void Report(double done)
    {
    }
}
