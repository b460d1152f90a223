using ActorUdp.TestKit.Rewritten;

namespace ActorUdp.TestKit.Search;

/// <summary>Where a simulation differs from production. Each warning is kept once. Thread-safe.</summary>
internal sealed class Warnings
{
    private const int MaximumCount = 100;

    private readonly Lock _lock = new();
    private readonly SortedSet<string> _texts = new(StringComparer.Ordinal);
    private readonly List<ThreadVisit> _visits = [];
    private string? _unplacedEscape;
    private bool _hasPlacedEscape;

    public string[] All
    {
        get
        {
            // A visit that is still open soon shows whether it is an escape.
            foreach (var visit in OpenVisits())
            {
                SpinWait.SpinUntil(() => !visit.MayBePassage || !OpenVisits().Contains(visit));
                if (OpenVisits().Contains(visit))
                    AddEscape(visit.What, place: null);
            }
            lock (_lock)
                return _hasPlacedEscape || _unplacedEscape is null ? [.. _texts] : [.. _texts, _unplacedEscape];
        }
    }

    public void Add(string text)
    {
        lock (_lock)
        {
            if (_texts.Count < MaximumCount)
                _texts.Add(text);
        }
    }

    public void Add(ThreadVisit visit)
    {
        lock (_lock)
            _visits.Add(visit);
    }

    public void Remove(ThreadVisit visit)
    {
        lock (_lock)
            _visits.Remove(visit);
    }

    /// <param name="what">Completes the words "A node's code".</param>
    /// <param name="place">The method. Null if it isn't known; such an escape is only told if no other has a place.</param>
    public void AddEscape(string what, string? place)
    {
        var where = place is null ? "" : $", in {place}";
        var advice = Rewriting.IsOn ? "" : $" {Rewriting.Advice}";
        var text = $"A node's code {what}, outside the simulation{where}. Virtual time doesn't wait for it.{advice}";
        lock (_lock)
        {
            if (place is null)
            {
                _unplacedEscape ??= text;
                return;
            }
            _hasPlacedEscape = true;
            Add(text);
        }
    }

    private ThreadVisit[] OpenVisits()
    {
        lock (_lock)
            return [.. _visits];
    }
}
