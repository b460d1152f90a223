using MemoryPack;

// An application's namespace that looks like one of .NET.
namespace System.Monitoring;

[MemoryPackable]
public sealed partial record Disk(int Used, int Free);

public static partial class NextVersion
{
    [MemoryPackable]
    public sealed partial record Disk(int Free, int Used);
}
