using MemoryPack;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Messages with the attribute of MemoryPack.</summary>
internal static class PackedSamples
{
    private static readonly DateTime _utc = new(2026, 7, 1, 12, 0, 0, DateTimeKind.Utc);

    public static object[] Create(IActorRef actor) =>
    [
        new PackedRecord("a", 1, ["x"]), new PackedRecord("", 0, []), new PackedRecord(null, -1, null),
        new PackedTimes(_utc, _utc.ToLocalTime(), new DateTimeOffset(_utc)), new PackedTimes(default, default, default),
        new PackedOptionalTime(_utc.ToLocalTime(), [_utc.ToLocalTime()]), new PackedOptionalTime(null, []),
        new PackedInnerTime(new PackedStructTime(_utc.ToLocalTime(), 1)), new PackedInnerTime(default),
        new PackedActor(actor, "a"), new PackedActor(null, ""),
        new PackedInitialValues { IsEnabled = false, Note = null, Retries = 0 },
        new PackedInitialValues(),
        new PackedInitialValues { Retries = 5 },
        new PackedUnionMember(new PackedA(1)), new PackedUnionMember(new PackedB("b")), new PackedUnionMember(null),
        new PackedVersioned { Name = "a", Value = 1 }, new PackedVersioned(),
        new PackedIgnored { Name = "a", Secret = "s" }, new PackedIgnored(),
        new PackedPrivateState("s") { Name = "n" }, new PackedPrivateState(null),
        new PackedStruct { X = 1, Y = 2 }, default(PackedStruct),
        new PackedCollections(new() { ["a"] = 1 }, [3, 1], (1, "a")), new PackedCollections([], [], default),
        new PackedEnum(Priority.High, Access.Write), new PackedEnum(default, default),
        PackedWithCallback.Of("a"), PackedWithCallback.Of(null),
        new PackedTree { Name = "a", Children = [new PackedTree { Name = "b" }] }, new PackedTree(),
        new PackedShared(new PackedRecord("a", 1, []), null),
        new HoldsPacked(new PackedRecord("a", 1, []), new PackedTimes(_utc, _utc.ToLocalTime(), default)),
        new HoldsPacked(null, null),
        new PackedComparer { Headers = new(StringComparer.OrdinalIgnoreCase) { ["A"] = "1" } }, new PackedComparer(),
    ];
}

[MemoryPackable]
public sealed partial record PackedRecord(string? Name, int Count, List<string>? Tags);

[MemoryPackable]
public sealed partial record PackedTimes(DateTime Utc, DateTime Local, DateTimeOffset Offset);

[MemoryPackable]
public sealed partial record PackedOptionalTime(DateTime? Time, List<DateTime> Times);

public readonly record struct PackedStructTime(DateTime At, int Number);

[MemoryPackable]
public sealed partial record PackedInnerTime(PackedStructTime Inner);

[MemoryPackable]
public sealed partial record PackedActor([property: MemoryPackAllowSerialize] IActorRef? ReplyTo, string Name);

[MemoryPackable]
public sealed partial class PackedInitialValues
{
    public bool IsEnabled { get; set; } = true;

    public string? Note { get; set; } = "none";

    public int Retries { get; set; } = 3;
}

[MemoryPackable]
[MemoryPackUnion(0, typeof(PackedA))]
[MemoryPackUnion(1, typeof(PackedB))]
public partial interface IPackedUnion;

[MemoryPackable]
public sealed partial record PackedA(int Value) : IPackedUnion;

[MemoryPackable]
public sealed partial record PackedB(string Text) : IPackedUnion;

[MemoryPackable]
public sealed partial record PackedUnionMember(IPackedUnion? Value);

[MemoryPackable(GenerateType.VersionTolerant)]
public sealed partial class PackedVersioned
{
    [MemoryPackOrder(0)]
    public string? Name { get; set; } = "initial";

    [MemoryPackOrder(1)]
    public int Value { get; set; } = 5;
}

[MemoryPackable]
public sealed partial class PackedIgnored : ILikeDotNetty
{
    public string? Name { get; set; }

    [MemoryPackIgnore, Newtonsoft.Json.JsonIgnore]
    public string? Secret { get; set; } = "initial";
}

[MemoryPackable]
public sealed partial class PackedPrivateState
{
    [MemoryPackInclude]
    private string? _secret;

    [MemoryPackConstructor]
    public PackedPrivateState()
    {
    }

    public PackedPrivateState(string? secret) => _secret = secret;

    public string? Name { get; set; }

    public bool Knows(string secret) => _secret == secret;
}

[MemoryPackable]
public partial struct PackedStruct
{
    public int X { get; set; }

    public int Y { get; set; }
}

[MemoryPackable]
public sealed partial record PackedCollections(Dictionary<string, int> Map, HashSet<int> Set, (int, string) Pair);

[MemoryPackable]
public sealed partial record PackedEnum(Priority Priority, Access Access);

[MemoryPackable]
public sealed partial class PackedWithCallback
{
    private int _length;

    public string? Name { get; set; }

    public int Length => _length;

    public static PackedWithCallback Of(string? name)
    {
        var message = new PackedWithCallback { Name = name };
        message.Measure();
        return message;
    }

    [MemoryPackOnDeserialized]
    private void Measure() => _length = Name?.Length ?? 0;
}

[MemoryPackable]
public sealed partial class PackedTree
{
    public string? Name { get; set; }

    public List<PackedTree>? Children { get; set; }
}

[MemoryPackable]
public sealed partial record PackedShared(PackedRecord A, PackedRecord? B);

public sealed record HoldsPacked(PackedRecord? Record, PackedTimes? Times);

[MemoryPackable]
public sealed partial class PackedComparer
{
    public Dictionary<string, string>? Headers { get; set; }
}
