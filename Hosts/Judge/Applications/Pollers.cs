namespace ActorUdp.Judge.Applications;

/// <summary>A singleton has 150 children. Each polls its device every 30 s, which takes 100 ms.</summary>
internal sealed class Pollers : Application
{
    public override void SetUp(Node node) => node.StartSingleton("devices", Props.Create<Devices>());

    private sealed class Devices : ReceiveActor
    {
        public Devices()
        {
            for (var number = 0; number < 150; number++)
                Context.ActorOf(Props.Create<Device>(number));
        }
    }

    private sealed class Device : ReceiveActor, IWithTimers
    {
        private readonly int _number;

        public Device(int number)
        {
            _number = number;
            ReceiveAsync<string>(async poll =>
            {
                await Task.Delay(100);
                Timers.StartSingleTimer(poll, poll, TimeSpan.FromSeconds(30));
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartSingleTimer("poll", "poll", TimeSpan.FromMilliseconds(200 * _number));
    }
}
