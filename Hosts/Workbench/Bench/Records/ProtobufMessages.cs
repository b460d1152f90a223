using Google.Protobuf.WellKnownTypes;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>The messages with which Akka and Proto.Actor are compared. Both serialize them with Google's Protobuf.</summary>
internal static class ProtobufMessages
{
    /// <summary>The number of characters in a message one way.</summary>
    public const int Length = 100;

    /// <summary>A request, and its answer.</summary>
    public static Int64Value Request { get; } = new() { Value = 1_000_000 };

    /// <summary>How long a caller waits. Applications set a limit, and its timer is part of the cost of a request.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Creates a message that is sent one way.</summary>
    /// <param name="isLast">Whether it is the last one of a run for its recipient.</param>
    public static StringValue Text(bool isLast) => new() { Value = new string(isLast ? 'z' : 'a', Length) };

    public static bool IsLast(StringValue text) => text.Value[0] == 'z';
}
