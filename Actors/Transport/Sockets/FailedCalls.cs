using System.Runtime.InteropServices;

namespace ActorUdp.Sockets;

/// <summary>
/// The system calls and socket options that don't work, and that the transport does without. Old kernels, sandboxes and seccomp
/// profiles affect a whole process, so its transports share one list. Each of them logs each entry once. Thread-safe.
/// </summary>
internal sealed class FailedCalls
{
    private readonly List<Entry> _entries = [];
    private Action<Entry>? _subscribers;

    public static FailedCalls OfProcess { get; } = new();

    /// <summary>Adds an entry unless there is one with this name.</summary>
    public void Report(string name, string cause, string effect)
    {
        Entry entry = new(name, cause, effect);
        Action<Entry>? subscribers;
        lock (_entries)
        {
            if (_entries.Exists(known => known.Name == name))
                return;
            _entries.Add(entry);
            subscribers = _subscribers;
        }
        subscribers?.Invoke(entry);
    }

    /// <summary>Like the other overload, with the system's error number.</summary>
    public void Report(string name, int error, string effect) => Report(name, Marshal.GetPInvokeErrorMessage(error), effect);

    /// <summary>Calls an action for all earlier and later entries. It must not block.</summary>
    public void Subscribe(Action<Entry> subscriber)
    {
        Entry[] earlier;
        lock (_entries)
        {
            _subscribers += subscriber;
            earlier = [.. _entries];
        }
        Array.ForEach(earlier, subscriber);
    }

    public void Unsubscribe(Action<Entry> subscriber)
    {
        lock (_entries)
            _subscribers -= subscriber;
    }

    /// <param name="Name">The name of the call or option in the system's manual.</param>
    /// <param name="Cause">The error.</param>
    /// <param name="Effect">Whole sentences about what is different without it.</param>
    public sealed record Entry(string Name, string Cause, string Effect);
}
