using System.Diagnostics;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>The inputs of a worker for a target. Only the worker's thread may run them.</summary>
/// <param name="target">The target.</param>
/// <param name="random">Determines the sequence of inputs, together with the corpus.</param>
/// <param name="corpus">The first inputs.</param>
internal sealed class FuzzStream(FuzzTarget target, Random random, byte[][] corpus)
{
    private const int MaximumKept = 4_096;
    private const int MaximumMutations = 4;

    private readonly List<byte[]> _kept = [.. corpus];
    private volatile byte[]? _current;
    private int _looks;

    public FuzzTarget Target => target;

    public FuzzTrail Trail { get; } = new();

    public long Cases { get; private set; }

    /// <summary>Whether the corpus and a new input have run.</summary>
    public bool HasInvented => Cases > corpus.Length;

    /// <summary>The input that is running, or has failed. Any thread may read it.</summary>
    public byte[]? Current => _current;

    public Finding? Finding { get; private set; }

    /// <summary>Inputs that showed other behaviour than the corpus.</summary>
    public IEnumerable<byte[]> Discovered => _kept.Skip(corpus.Length);

    /// <summary>Returns how often this was called while the current input ran. Any thread may call it.</summary>
    public int Look() => _current is null ? 0 : Interlocked.Increment(ref _looks);

    /// <summary>Runs cases for some time, up to a total number, or until one fails.</summary>
    public void Run(TimeSpan time, long cases)
    {
        for (var started = Stopwatch.GetTimestamp(); Cases < cases && Stopwatch.GetElapsedTime(started) < time;)
        {
            var isKnown = Cases < corpus.Length;
            var input = isKnown ? corpus[Cases] : Invent();
            var behaviours = Trail.Behaviours;
            (_looks, _current) = (0, input);
            Cases++;
            if ((Finding = target.Check(input, Trail)) is not null)
                return;
            _current = null;
            if (!isKnown && Trail.Behaviours > behaviours && _kept.Count < corpus.Length + MaximumKept)
                _kept.Add(input);
        }
    }

    private byte[] Invent()
    {
        var isNew = _kept.Count == 0 || random.OneIn(4);
        var input = isNew ? target.Generate(random) : random.Pick(_kept);
        var other = _kept.Count == 0 ? [] : random.Pick(_kept);
        for (var i = isNew && random.OneIn(2) ? 0 : random.Between(1, MaximumMutations); i > 0; i--)
            input = target.Mutate(input, other, random);
        return input.Truncate(target.MaximumLength);
    }
}
