using ActorUdp.Protocol;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Sessions;

/// <summary>A connection that gets a session: datagrams, time, and actions of its owner.</summary>
internal abstract class Session(FuzzTrail trail)
{
    /// <summary>How often timers may fire at the same time. After that, nothing more may be due.</summary>
    private const int MaximumTimers = 64;

    /// <summary>Small sizes, so that limits are reached.</summary>
    protected static readonly ProtocolSettings Settings = new()
    {
        MaximumMessageSize = 64 << 10,
        ControlMaximumMessageSize = 16 << 10,
        InitialWindow = 32 << 10,
        MaximumWindow = 128 << 10,
        ControlSendQueue = 16 << 10,
        OrdinarySendQueue = 32 << 10,
        BulkSendQueue = 32 << 10,
        UnreliableSendQueue = 8 << 10,
        UnreliableReceiveQueue = 8 << 10,
        MaximumCongestionWindow = 256 << 10,
        FixedWindow = 64 << 10,
    };

    protected FuzzTrail Trail => trail;

    protected MonotonicNanos Now { get; private set; } = new(MonotonicNanos.PerSecond);

    protected abstract MonotonicNanos? NextTimeout { get; }

    /// <summary>Whether an owner would already have removed the connection.</summary>
    protected virtual bool IsOver => false;

    public virtual void Run(SessionStep[] steps)
    {
        Settle();
        trail.Ready();
        foreach ((var kind, var option, var payload) in steps.TakeWhile(_ => !IsOver))
        {
            if (kind == StepKind.Time)
                Now = Now.Plus(DurationOf(payload));
            else if (kind == StepKind.Act)
                Act(payload);
            else
                trail.Count(Arrive(payload, option));
            Settle();
        }
    }

    protected abstract Verdict Arrive(ReadOnlySpan<byte> datagram, int option);

    protected abstract void Act(ReadOnlySpan<byte> payload);

    /// <summary>Fires due timers, and polls datagrams and messages.</summary>
    protected abstract void RunTimersAndPoll();

    // In nanoseconds, from a microsecond to half an hour.
    private static long DurationOf(byte[] payload) => payload.Length < 2
        ? MonotonicNanos.PerMillisecond
        : Math.Min((payload[0] + 1L) * 1_000 << (payload[1] % 24), 1_800 * MonotonicNanos.PerSecond);

    // An owner sleeps until NextTimeout. It would never sleep if something were still due after all timers have fired.
    private void Settle()
    {
        RunTimersAndPoll();
        for (var i = 1; NextTimeout is { } due && due <= Now; i++)
        {
            Must.BeAtMost(i, MaximumTimers, "timers come to rest");
            RunTimersAndPoll();
        }
    }
}
