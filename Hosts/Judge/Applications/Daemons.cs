using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Applications;

/// <summary>Sharded daemon processes work on their own timers, and finish a step of 300 ms before they stop.</summary>
internal sealed class Daemons : Application
{
    public override void SetUp(Node node)
    {
        if (!node.IsWorker)
            return;
        var settings = ShardedDaemonProcessSettings.Create(node.System).WithRole(Node.Role);
        ShardedDaemonProcess.Get(node.System)
            .Init("projections", 2, _ => Props.Create<Projection>(), settings, stopMessage: false);
    }

    private sealed class Projection : ReceiveActor, IWithTimers
    {
        public Projection()
        {
            Receive<bool>(goesOn => !goesOn, _ => Context.Stop(Self));
            ReceiveAsync<bool>(async _ =>
            {
                if (!Jobs.Recorder.IsOpen)
                    return;
                var step = Jobs.Open($"projection{Self.Path.Name}");
                Jobs.Begin(step);
                await Task.Delay(300);
                Jobs.Finish(step);
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("step", true, TimeSpan.FromMilliseconds(500));
    }
}
