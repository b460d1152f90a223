using System.Diagnostics;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>
/// Decides when an actor sends the next message one way. The recipients limit the number of messages on their way, so that no
/// queue overflows. A run ends with a marked message to each recipient. Owned by the sending actor.
/// </summary>
/// <param name="window">The most messages on their way.</param>
/// <param name="grant">How many messages a grant of the recipients stands for.</param>
/// <param name="recipients">The number of recipients, which get messages in turn.</param>
/// <param name="betweenLooks">The number of messages after which the clock is read.</param>
public sealed class OneWayRun(int window, int grant, int recipients, int betweenLooks)
{
    private Start? _run;
    private int _open;
    private int _recipient;
    private int _untilLook;
    private int _lastMessages;

    /// <summary>The number of messages in this run so far.</summary>
    public long Sent { get; private set; }

    public void Begin(Start run) => (_run, Sent, _untilLook, _lastMessages) = (run, 0, 0, 0);

    /// <summary>The recipients have granted more. Grants for the last messages of a run arrive during the next one.</summary>
    public void OnGranted() => _open -= grant;

    /// <summary>Returns whether a message is to be sent now.</summary>
    public bool TryNext(out int recipient, out bool isLast)
    {
        (recipient, isLast) = (_recipient, _lastMessages > 0);
        if (_run is null || _open >= window)
            return false;
        if (!isLast && --_untilLook < 0)
            (isLast, _untilLook) = (Stopwatch.GetTimestamp() >= _run.Until, betweenLooks - 1);
        _recipient = recipient + 1 == recipients ? 0 : recipient + 1;
        _open++;
        Sent++;
        if (isLast && ++_lastMessages == recipients)
        {
            _run.Sent.SetResult(Sent);
            _run = null;
        }
        return true;
    }

    /// <summary>The message that begins a run.</summary>
    public sealed class Start(TimeSpan time)
    {
        /// <summary>The end of the run, on the clock of <see cref="Stopwatch"/>.</summary>
        public long Until { get; } = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);

        /// <summary>Gets the number of messages.</summary>
        public TaskCompletionSource<long> Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
