using System.Diagnostics;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>Tells the user how far a comparison has got, and how long it will still take.</summary>
internal sealed class Progress(ComparisonOptions options)
{
    private readonly int _total = options.Seeds * options.Faults.Count * options.Columns.Count;
    private readonly Stopwatch _sinceFirst = new();
    private int _ended;

    public void OnEnded(RunResult run)
    {
        _ended++;
        options.Progress?.Invoke($"Run {_ended} of {_total} has ended ({Words.PlacesOf([run])}).{TimeLeft()}");

        // The first run also compiles the code, so it says little about the others.
        _sinceFirst.Start();
    }

    private string TimeLeft()
    {
        if (_ended == 1 || _ended == _total)
            return "";
        var left = _sinceFirst.Elapsed / (_ended - 1) * (_total - _ended);
        return left.TotalSeconds < 90
            ? $" About {Math.Ceiling(left.TotalSeconds):0} s are left."
            : $" About {left.TotalMinutes:0} minutes are left.";
    }
}
