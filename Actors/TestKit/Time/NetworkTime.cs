using ActorUdp.Protocol;
using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// The time of a simulated network. It delivers datagrams when they are due, and contains the settings with which actor systems
/// use it.
/// </summary>
internal abstract class NetworkTime : IDisposable
{
    /// <summary>The clock of the transports.</summary>
    public abstract TimeProvider Provider { get; }

    /// <summary>The fabric's clock.</summary>
    public abstract MonotonicNanos Now { get; }

    /// <summary>The settings that actor systems need to use this time.</summary>
    public abstract Config Config { get; }

    /// <summary>Additional settings for nodes with Akka.Remote or Akka.Cluster.</summary>
    public abstract Config RemotingConfig { get; }

    /// <summary>The fabric whose datagrams are delivered. Set once, before anything is sent.</summary>
    public Fabric Fabric { get; set; } = null!;

    /// <summary>Completes when no call is advancing the time any more.</summary>
    public abstract Task Moving { get; }

    /// <summary>Call after each datagram that is sent, with the next arrival time on its link.</summary>
    public abstract void Arriving(MonotonicNanos at);

    /// <summary>Returns why an actor system doesn't use this time. Null if it does.</summary>
    public abstract string? Objection(ActorSystem system);

    public abstract Task Advance(TimeSpan by);

    public abstract Task Until(Func<bool> condition, TimeSpan atMost);

    public abstract Task Until(Task task, TimeSpan atMost);

    public abstract Task AtOnce(Action action);

    /// <summary>Runs an action. In virtual time, no actor runs at the same time: see <see cref="Turns.Alone"/>.</summary>
    public virtual void Alone(Action action) => action();

    public abstract void Dispose();
}
