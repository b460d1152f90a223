using ActorUdp.Protocol;
using ActorUdp.Specs.Core.Support;

namespace ActorUdp.Specs.Core.Endpoints;

/// <summary>A sender whose process is paused at random, and whose peer doesn't answer.</summary>
public sealed class LateTurnsSpec
{
    [Fact]
    public void Pauses_neither_shorten_nor_prolong_the_time_of_the_peer()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var wired = new Wired();
            var sender = new UnheardSender(wired);
            var owner = new Owner();
            var dialing = new PeerDialing(new PeerRoute(timeouts: null, wired.Now), sender);
            var turn = new PeerTurn(owner, dialing, ProtocolSettings.Default, wired.Now);
            using var scope = owner.Enter();
            long waited = 0;

            // The first turn is late, and so are those that wait for a socket.
            for (var delays = random.Next(3); delays >= 0; delays--)
            {
                wired.Pass(TimeSpan.FromMilliseconds(random.Next(1_500)));
                sender.HasSocket = delays == 0;
                turn.Run(sender, wired.Outbound, wired.Now);
                if (!sender.HasSocket)
                    dialing.OnSocketDelayed();
            }
            while (!sender.HasTriedSecondPath && waited <= PeerRoute.DialGrace)
            {
                var wait = turn.NextTimeout(wired.Outbound)!.Value.Value - wired.Now.Value;
                var pause = TimeSpan.FromMilliseconds(random.Next(2) * random.Next(3_000));
                waited += wait;
                wired.Pass(TimeSpan.FromTicks(wait / TimeSpan.NanosecondsPerTick) + pause);
                turn.Run(sender, wired.Outbound, wired.Now);
            }

            Assert.Equal(PeerRoute.DialGrace, waited);
            Assert.True(dialing.OnFound(wired.Outbound, wired.Now));
        }
    }

    private sealed class UnheardSender(Wired wired) : ISender, ISecondPath
    {
        public bool HasTriedSecondPath { get; private set; }

        public bool HasSocket { get; set; }

        public RouteFacts Facts => new() { AllowsSecondPath = true };

        public bool AllowsUdp => true;

        public bool IsClosed => false;

        public bool IsRequested => true;

        public bool IsKept => true;

        public bool IsExpected => true;

        public void Try() => HasTriedSecondPath = true;

        public bool Receive(MonotonicNanos now) => false;

        public bool Transmit(RouteWork work, MonotonicNanos now)
        {
            if (HasSocket)
                wired.Sent();
            return false;
        }

        public void OnEvent(in ConnectionEvent happened) => Assert.Equal(ConnectionEventKind.ConnectionIdChanged, happened.Kind);

        public void OnRefused() => throw new NotSupportedException();

        public void ProbeUdp() => throw new NotSupportedException();

        public void Leave() => throw new NotSupportedException();
    }
}
