using ActorUdp.Simulation.Network;

namespace ActorUdp.TestKit;

/// <summary>
/// Changes the conditions of one or more links. Each method changes one condition and keeps the others. Datagrams that are
/// already on their way are not affected. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// network.Between("a", "b").Lose(0.1).Delay(TimeSpan.FromMilliseconds(20));
/// await network.Advance(TimeSpan.FromMinutes(1));
/// network.Between("a", "b").Reset();
/// </code>
/// </example>
public sealed class LinkControl
{
    private readonly Action<Func<LinkConditions, LinkConditions>> _change;

    internal LinkControl(Action<Func<LinkConditions, LinkConditions>> change) => _change = change;

    /// <summary>Loses all datagrams, until <see cref="Heal"/>. Senders receive no error.</summary>
    public LinkControl Blackhole() => With(c => c with { IsCut = true });

    /// <summary>Ends a black hole, partition or isolation. Other conditions remain until <see cref="Reset"/>.</summary>
    public LinkControl Heal() => With(c => c with { IsCut = false });

    /// <summary>Loses datagrams at random.</summary>
    /// <param name="probability">The probability for each datagram, from 0 (none) to 1 (all).</param>
    /// <exception cref="ArgumentOutOfRangeException">The probability is not from 0 to 1.</exception>
    public LinkControl Lose(double probability) => Lose(LossModel.Random(probability));

    /// <summary>Loses datagrams in a pattern, for example in bursts.</summary>
    /// <param name="model">The pattern. <see cref="LossModel.None"/>: no loss.</param>
    public LinkControl Lose(LossModel model)
    {
        ArgumentNullException.ThrowIfNull(model);
        return With(c => c with { Loss = model });
    }

    /// <summary>Sets the latency in one direction. The default is 0.1 ms.</summary>
    /// <param name="latency">The latency, more than zero.</param>
    /// <param name="jitter">The maximum random delay that is added. It can change the order of datagrams.</param>
    /// <exception cref="ArgumentOutOfRangeException">The latency is not positive, or the jitter is negative.</exception>
    public LinkControl Delay(TimeSpan latency, TimeSpan jitter = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(latency, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(jitter, TimeSpan.Zero);
        return With(c => c with { Latency = latency, Jitter = jitter });
    }

    /// <summary>Limits the bandwidth in one direction. Datagrams above the limit wait in a queue.</summary>
    /// <param name="bytesPerSecond">The bandwidth in bytes per second, more than 0.</param>
    /// <param name="queue">
    /// The size of the queue in bytes. It has room for at least one datagram. If it is full, datagrams are lost.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">A value is not positive.</exception>
    public LinkControl Throttle(long bytesPerSecond, long queue = 128 * 1024)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(bytesPerSecond, 0);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(queue, 0);
        return With(c => c with { Bandwidth = bytesPerSecond, Queue = queue });
    }

    /// <summary>Delivers some datagrams twice.</summary>
    /// <param name="share">The share of datagrams, from 0 (none) to 1 (all).</param>
    /// <exception cref="ArgumentOutOfRangeException">The share is not from 0 to 1.</exception>
    public LinkControl Duplicate(double share)
    {
        ThrowIfNoShare(share);
        return With(c => c with { Duplication = share });
    }

    /// <summary>Delays some datagrams, so that later ones arrive first.</summary>
    /// <param name="share">The share of datagrams, from 0 (none) to 1 (all).</param>
    /// <param name="by">The delay. Null: 1 ms.</param>
    /// <exception cref="ArgumentOutOfRangeException">The share is not from 0 to 1, or the delay is not positive.</exception>
    public LinkControl Reorder(double share, TimeSpan? by = null)
    {
        ThrowIfNoShare(share);
        var delay = by ?? TimeSpan.FromMilliseconds(1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(delay, TimeSpan.Zero, nameof(by));
        return With(c => c with { Reordering = share, ReorderDelay = delay });
    }

    /// <summary>Flips a bit in some datagrams.</summary>
    /// <param name="share">The share of datagrams, from 0 (none) to 1 (all).</param>
    /// <exception cref="ArgumentOutOfRangeException">The share is not from 0 to 1.</exception>
    public LinkControl Corrupt(double share)
    {
        ThrowIfNoShare(share);
        return With(c => c with { Corruption = share });
    }

    /// <summary>Loses datagrams above a size. Senders receive no error.</summary>
    /// <param name="bytes">The size of the largest datagram that arrives, more than 0.</param>
    /// <exception cref="ArgumentOutOfRangeException">The size is not positive.</exception>
    public LinkControl Mtu(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(bytes, 0);
        return With(c => c with { Mtu = bytes });
    }

    /// <summary>Resets all conditions: a latency of 0.1 ms, and no loss.</summary>
    public LinkControl Reset() => With(_ => LinkConditions.Perfect);

    /// <summary>Sets all conditions, including those without a method in this class.</summary>
    /// <param name="conditions">The new conditions.</param>
    public LinkControl Set(LinkConditions conditions)
    {
        ArgumentNullException.ThrowIfNull(conditions);
        return With(_ => conditions);
    }

    private static void ThrowIfNoShare(double share)
    {
        if (share is not (>= 0 and <= 1))
            throw new ArgumentOutOfRangeException(nameof(share), share, "The share must be from 0 to 1.");
    }

    private LinkControl With(Func<LinkConditions, LinkConditions> change)
    {
        _change(change);
        return this;
    }
}
