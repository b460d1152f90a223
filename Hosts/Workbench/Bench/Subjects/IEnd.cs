using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>The end that listens. It counts messages, and answers pings.</summary>
internal interface IReceivingEnd : IEnd
{
    /// <summary>The address for the other end.</summary>
    string Address { get; }

    ArrivalTally Arrivals { get; }

    /// <summary>Waits until all messages of a run are counted. Call this when they have been sent.</summary>
    Task<JsonObject> CountAsync(long sent) => Arrivals.CountAsync(sent);
}

/// <summary>The end that connects. Most of them can send messages and pings.</summary>
internal interface ISendingEnd : IEnd
{
    /// <summary>Sends as fast as possible for some time. The last message is marked (<see cref="ArrivalTally.Last"/>).</summary>
    /// <returns>The number of messages. Some may still be on their way.</returns>
    Task<long> SendAsync(TimeSpan time, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Measures round trips.</summary>
    Task<PingResult> PingAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
}

/// <summary>One end of a transport, in a process of its own.</summary>
internal interface IEnd : IAsyncDisposable
{
    /// <summary>How many bytes the sockets have sent. Null: unknown.</summary>
    long? WireBytes => null;

    /// <summary>
    /// Completes when messages take the path that is measured. If they don't soon, <see cref="CheckPath"/> says why.
    /// </summary>
    Task WhenOnPathAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Checks that all messages since the last call have taken the path that is measured.</summary>
    /// <returns>The problem, or null.</returns>
    string? CheckPath() => null;
}
