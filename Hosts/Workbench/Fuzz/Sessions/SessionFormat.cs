using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Sessions;

/// <summary>The kind of a step of a session.</summary>
internal enum StepKind
{
    /// <summary>A datagram arrives. Its checksum is corrected.</summary>
    Sealed,

    /// <summary>A datagram arrives without changes.</summary>
    Raw,

    /// <summary>Time passes, and timers fire.</summary>
    Time,

    /// <summary>The owner of the connection does something, which the payload determines.</summary>
    Act,
}

/// <summary>A step of a session. The meaning of its option depends on the target.</summary>
internal sealed record SessionStep(StepKind Kind, int Option, byte[] Payload);

/// <summary>
/// Creates and changes sessions. They consist of steps: a kind (2 bits), an option (6 bits), a length (u16, little-endian) and a
/// payload. The last payload may be shorter than its length, so any bytes are a session.
/// </summary>
/// <param name="CreateForge">Gets the option of the first step, which may affect the whole session.</param>
/// <param name="Forge">Returns a datagram. Its checksum may be wrong.</param>
/// <param name="DrawOption">Returns the option of a new step.</param>
/// <param name="ActsInSixteen">How many of 16 steps are actions of the owner.</param>
internal sealed record SessionFormat(
    Func<Random, int, FrameForge> CreateForge, Func<FrameForge, byte[]> Forge, Func<Random, int> DrawOption, int ActsInSixteen)
{
    public const int Options = 64;

    /// <param name="name">The name of the target.</param>
    /// <param name="allocationBound">See <see cref="FuzzTarget.AllocationBound"/>.</param>
    /// <param name="begin">Creates a connection from the option of the first step.</param>
    public FuzzTarget Target(string name, long allocationBound, Func<int, FuzzTrail, Session> begin)
    {
        return new FuzzTarget(name, Generate, Run, allocationBound) { MaximumLength = 16 << 10, Mutate = Mutate };

        void Run(byte[] input, FuzzTrail trail) => begin(input.FirstOrDefault() >> 2, trail).Run(
            [.. Read(input).Select(
                step => step.Kind == StepKind.Sealed ? step with { Payload = DatagramMutator.Seal(step.Payload) } : step)]);
    }

    private static SessionStep[] Read(byte[] input)
    {
        List<SessionStep> steps = [];
        for (var reader = new SpanReader(input); reader.Rest.Length >= 3;)
        {
            (var first, var length) = (reader.ReadByte(), reader.ReadUInt16());
            var payload = reader.ReadBytes((ulong)Math.Min(length, reader.Rest.Length));
            steps.Add(new SessionStep((StepKind)(first & 3), first >> 2, payload.ToArray()));
        }
        return [.. steps];
    }

    private static byte[] Write(IEnumerable<SessionStep> steps) => [.. steps.SelectMany(s => (byte[])
        [(byte)((int)s.Kind | (s.Option << 2)), (byte)s.Payload.Length, (byte)(s.Payload.Length >> 8), .. s.Payload])];

    private byte[] Generate(Random random)
    {
        int[] options = [.. Enumerable.Range(0, random.Between(1, 16)).Select(_ => DrawOption(random))];
        var forge = CreateForge(random, options[0]);
        return Write(options.Select(option => random.Next(16) switch
        {
            < 2 => new SessionStep(StepKind.Time, option, random.Bytes(2)),
            var choice when choice < 2 + ActsInSixteen => new SessionStep(StepKind.Act, option, random.Bytes(4)),
            _ => new SessionStep(random.OneIn(24) ? StepKind.Raw : StepKind.Sealed, option, Forge(forge)),
        }));
    }

    private byte[] Mutate(byte[] input, byte[] other, Random random)
    {
        (var steps, var others) = (Read(input), Read(other));
        if (steps.Length == 0 || others.Length == 0 || random.OneIn(24))
            return ByteMutator.Mutate(input, other, random);
        if (random.OneIn(2))
            return Write(ByteMutator.Rearrange(steps, others, random));
        var at = random.Next(steps.Length);
        (var kind, var option, var payload) = steps[at];
        payload = kind is StepKind.Sealed or StepKind.Raw
            ? DatagramMutator.Mutate(payload, random.Pick(others).Payload, CreateForge(random, steps[0].Option))
            : ByteMutator.Mutate(payload, [], random);
        steps[at] = new SessionStep(
            random.OneIn(24) ? (StepKind)random.Next(4) : kind, random.OneIn(16) ? random.Next(Options) : option, payload);
        return Write(steps);
    }
}
