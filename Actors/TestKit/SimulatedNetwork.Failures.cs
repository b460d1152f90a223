using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit;

public sealed partial class SimulatedNetwork
{
    private readonly List<Error> _errors = [];
    private InvalidOperationException? _refusal;

    /// <summary>The errors that all actor systems and hosts have logged, including those that have ended.</summary>
    public IReadOnlyList<Error> Errors
    {
        get
        {
            foreach (var host in _hosts)
                host.OnFailureSeen();
            lock (_lock)
                return [.. _errors];
        }
    }

    internal void Logged(string name, Error error)
    {
        Story.AddError(name, error);
        lock (_lock)
        {
            _errors.Add(error);
            var cause = error.Cause?.GetBaseException();
            if (cause is NotSupportedException && cause.Source == GetType().Assembly.GetName().Name)
                _refusal ??= new($"{name} uses something that can't be simulated: {cause.Message}", cause);
        }
    }

    /// <summary>A search must not hide a failure by a restart.</summary>
    internal void ThrowIfFailed()
    {
        if (FindFailure() is { } failure)
            throw failure;
    }

    /// <summary>An exception that has ended a host, or a refusal of the TestKit that a supervisor has only logged.</summary>
    internal InvalidOperationException? FindFailure()
    {
        var failed = Nodes.Select(node => node.Host).FirstOrDefault(host => host?.Failure is not null);
        return failed is null ? Volatile.Read(ref _refusal) : ReportFailureOf(failed);
    }

    /// <summary>
    /// A test must not pass because it has forgotten a task, or has given its faults to a disk that nobody uses.
    /// </summary>
    internal void ThrowIfTestIsMistaken()
    {
        if (TakeMistakeOfTest() is { } mistake)
            throw mistake;
    }

    private static InvalidOperationException ReportFailureOf(HostedNode host)
    {
        var cause = host.Failure!;
        host.OnFailureSeen();
        return new($"An unhandled {cause.GetType().Name} has ended {host.Name}: {cause.Message}", cause);
    }

    private InvalidOperationException? TakeMistakeOfTest() =>
        (_time as VirtualTime)?.Calls.TakeMissedFailure() ?? TakeUnusedDisk();

    /// <summary>What the test would never learn, unless the disposal throws it.</summary>
    private InvalidOperationException? TakeMissedFailure()
    {
        // A comparison reports all failures as its result.
        if (Requests is not null)
            return null;
        return _hosts.FirstOrDefault(host => host.HasMissedFailure) is { } failed ? ReportFailureOf(failed) : TakeMistakeOfTest();
    }
}
