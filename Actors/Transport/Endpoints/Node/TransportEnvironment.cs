using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using ActorUdp.Configuration;
using ActorUdp.Sockets;
using ActorUdp.Streams;

namespace ActorUdp.Endpoints;

/// <summary>
/// Clock, network, platform, heap and random numbers of a transport. The default is the machine's; tests attach another one
/// before the transport starts. Immutable and thread-safe.
/// </summary>
internal sealed record TransportEnvironment
{
    private static readonly ConditionalWeakTable<ActorSystem, TransportEnvironment> _attached = [];

    public static TransportEnvironment System { get; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public IDatagramNetwork Network { get; init; } = SystemNetwork.Instance;

    public Disk Disk { get; init; } = Disk.OfProcess;

    public StreamThreads StreamThreads { get; init; } = StreamThreads.OfProcess;

    public Platform Platform { get; init; } = Platform.OfProcess;

    /// <summary>The memory that .NET may use, in bytes. A container limits it.</summary>
    public long Heap { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Called before a buffer for messages is allocated. Specs throw exceptions there.</summary>
    public Action? BeforeAllocation { get; init; }

    /// <summary>Source of unpredictable IDs. Thread-safe.</summary>
    public RandomNumberGenerator Random { get; init; } = RandomNumberGenerator.Create();

    /// <summary>Only for <see cref="UdpTransport.UseEnvironment"/>.</summary>
    public static void Attach(ActorSystem system, TransportEnvironment environment) => _attached.AddOrUpdate(system, environment);

    public static TransportEnvironment Of(ActorSystem system) =>
        _attached.TryGetValue(system, out var attached) ? attached : System;
}
