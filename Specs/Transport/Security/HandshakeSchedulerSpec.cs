using ActorUdp.Security;
using ActorUdp.TestKit.Time;

namespace ActorUdp.Specs.Transport.Security;

/// <summary>The limits for the processor time of handshakes, in virtual time.</summary>
public sealed class HandshakeSchedulerSpec
{
    private const int Handshakes = 300;
    private const long Turn = 2_000_000;

    private readonly SimulatedClock _clock = new();
    private int _done;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Handshakes_that_do_not_succeed_get_an_eighth_of_the_processors(int processors)
    {
        Compute(new HandshakeScheduler(_clock, processors), _ => { });

        // The first 250 ms are free, and nothing waits for the last turn.
        var limited = ((Handshakes - 2) * Turn) - 250_000_000;
        Assert.InRange(_clock.Now, 8 * limited / processors, 10 * limited / processors);
    }

    [Fact]
    public void Peers_do_not_wait()
    {
        Compute(new HandshakeScheduler(_clock, processors: 2), handshake => handshake.OnProven());

        Assert.Equal(Handshakes * Turn, _clock.Now);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(8, 4)]
    public void At_most_half_of_the_processors_compute(int processors, int expected)
    {
        var gate = new HandshakeScheduler(_clock, processors);
        using var computing = new SemaphoreSlim(0);
        using var released = new ManualResetEventSlim();
        var (now, most) = (0, 0);
        for (var i = 0; i < 10; i++)
        {
            Begin(gate, _ =>
            {
                InterlockedMaximum(ref most, Interlocked.Increment(ref now));
                computing.Release();
                released.Wait();
                Interlocked.Decrement(ref now);
            });
        }
        for (var i = 0; i < expected; i++)
            computing.Wait();
        released.Set();
        Finish(10);

        Assert.Equal(expected, most);
    }

    [Fact]
    public void Handshakes_that_have_begun_come_before_new_ones()
    {
        var gate = new HandshakeScheduler(_clock, processors: 2);
        using var released = new ManualResetEventSlim();
        List<string> order = [];
        var begun = Begin(gate, _ => released.Wait());
        Begin(gate, _ => order.Add("new"));
        begun.Schedule(_ => order.Add("begun"), null);
        Begin(gate, _ => order.Add("new"));
        new HandshakeScheduler.Handshake(gate, isDial: true).Schedule(_ => order.Add("dial"), null);
        released.Set();
        Finish(3);

        Assert.Equal(["begun", "dial", "new", "new"], order);
    }

    [Fact]
    public void Dials_do_not_keep_new_dialers_out()
    {
        var gate = new HandshakeScheduler(_clock, processors: 2);
        using var computing = new ManualResetEventSlim();
        using var released = new ManualResetEventSlim();
        List<string> order = [];
        Begin(gate, _ =>
        {
            computing.Set();
            released.Wait();
        });
        computing.Wait();
        for (var i = 0; i < 3; i++)
        {
            new HandshakeScheduler.Handshake(gate, isDial: true).Schedule(_ => order.Add("dial"), null);
            Begin(gate, _ => order.Add("new"));
        }
        _clock.MoveTo(_clock.Now + 1_000_000_000);
        released.Set();
        Finish(4);

        Assert.Equal(["new", "dial", "new", "dial", "new"], Enumerable.Range(0, 5).Select(i => order[i]));
    }

    private static void InterlockedMaximum(ref int maximum, int value)
    {
        int known;
        while ((known = Volatile.Read(ref maximum)) < value && Interlocked.CompareExchange(ref maximum, value, known) != known)
        {
        }
    }

    private void Compute(HandshakeScheduler gate, Action<HandshakeScheduler.Handshake> turn)
    {
        for (var i = 0; i < Handshakes; i++)
        {
            Begin(gate, handshake =>
            {
                _clock.MoveTo(_clock.Now + Turn);
                turn(handshake);
            });
        }
        Finish(Handshakes);
    }

    private HandshakeScheduler.Handshake Begin(HandshakeScheduler gate, Action<HandshakeScheduler.Handshake> turn)
    {
        var handshake = new HandshakeScheduler.Handshake(gate, isDial: false);
        handshake.Schedule(
            _ =>
            {
                turn(handshake);
                Interlocked.Increment(ref _done);
            },
            null);
        return handshake;
    }

    /// <summary>Waits for turns. The time passes while the gate pauses.</summary>
    private void Finish(int turns) => SpinWait.SpinUntil(() =>
    {
        if (_clock.NextDue is { } due)
        {
            _clock.MoveTo(due);
            _clock.FireNext();
        }
        return Volatile.Read(ref _done) == turns;
    });
}
