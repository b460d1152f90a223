using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;
using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit;

/// <summary>The name server of a <see cref="SimulatedNetwork"/>. By default, it knows each node at once. Thread-safe.</summary>
public sealed class SimulatedNameServer
{
    // Nodes that a test creates one after another start at the same virtual time. So a name is only missing after that instant.
    private static readonly TimeSpan _nextInstant = TimeSpan.FromTicks(1);

    private readonly Fabric _fabric;

    // Null: the name is unknown.
    private readonly Dictionary<string, SimulatedHost?> _wrong = new(StringComparer.OrdinalIgnoreCase);

    internal SimulatedNameServer(Fabric fabric) => _fabric = fabric;

    /// <summary>How long each lookup takes. The default is zero.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan Delay
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            field = value;
        }
    }

    /// <summary>Makes a name unknown, until <see cref="Correct"/>. Its node doesn't have to exist yet.</summary>
    /// <param name="name">The host name.</param>
    public void Forget(string name) => Set(name, host: null);

    /// <summary>Returns the address of another node for a name, until <see cref="Correct"/>.</summary>
    /// <param name="name">The host name.</param>
    /// <param name="node">
    /// The name of the other node. If none of that name is ever created, nobody listens at the address.
    /// </param>
    public void Point(string name, string node)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(node);
        Set(name, _fabric.HostOf(node));
    }

    /// <summary>Ends <see cref="Forget"/> and <see cref="Point"/>.</summary>
    /// <param name="name">The host name.</param>
    public void Correct(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        lock (_wrong)
            _wrong.Remove(name);
    }

    /// <summary>Reports the result after the delay. Without one, a name that exists is answered within this call.</summary>
    /// <param name="name">The name.</param>
    /// <param name="asker">The node that asks.</param>
    /// <param name="report">Gets the result.</param>
    /// <param name="mayWait">Whether the answer for a missing name waits for the nodes that are created at this time.</param>
    internal void Begin(string name, SimulatedHost asker, LookupResult report, bool mayWait = false)
    {
        if (name.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            report([asker.Address], failure: null);
        else if (Delay > TimeSpan.Zero)
            _fabric.Timers.CreateTimer(Answer, null, Delay, Timeout.InfiniteTimeSpan);
        else if (mayWait && _fabric.FindHost(name) is null)
            _fabric.Timers.CreateTimer(Answer, null, _nextInstant, Timeout.InfiniteTimeSpan);
        else
            Answer(null);

        void Answer(object? none)
        {
            if (Find(name) is { } address)
                report([address], failure: null);
            else
                report([], new SocketException((int)SocketError.HostNotFound));
        }
    }

    private IPAddress? Find(string name)
    {
        lock (_wrong)
            return _wrong.TryGetValue(name, out var host) ? host?.Address : _fabric.FindHost(name)?.Address;
    }

    private void Set(string name, SimulatedHost? host)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        lock (_wrong)
            _wrong[name] = host;
    }
}
