using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Events;

/// <summary>The actors of <see cref="Clients"/>.</summary>
internal static class News
{
    /// <summary>Starts the publisher for a client on the front node, and returns its path.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="client">The name of the client.</param>
    /// <param name="watches">Whether the publisher watches it. The client then answers Akka's heartbeats.</param>
    public static async Task<string> OpenDesk(RunningCluster cluster, string client, bool watches = true)
    {
        var front = cluster.Front;
        front.Run(() => front.System.ActorOf(Props.Create<Desk>(cluster.Observer, client, watches), client));
        await cluster.Pass(0);
        return $"{NodeConfig.AddressOf(RunningCluster.FrontName)}/user/{client}";
    }

    /// <summary>Subscribes once. A registry answers with the reference at which it has to do that.</summary>
    public sealed class Subscriber : ReceiveActor
    {
        public Subscriber(ActorSelection first, string name)
        {
            first.Tell(name, Self);
            Receive<ActorIdentity>(found => found.Subject.Tell(name));
            Receive<Job>(job => job.Key == name, Jobs.Do);
        }
    }

    public sealed class Registry : ReceiveActor
    {
        public Registry(string desk) => ReceiveAnyAsync(async _ =>
            Sender.Tell(new ActorIdentity("desk", await Context.ActorSelection(desk).ResolveOne(TimeSpan.FromSeconds(10)))));
    }

    /// <summary>
    /// Answers requests, and sends news. Each fifth message takes the subscriber's path instead of its reference.
    /// </summary>
    private sealed class Desk : ReceiveActor, IWithTimers
    {
        private int _sent;

        public Desk(Observer observer, string client, bool watches)
        {
            Receive<Job>(request => Sender.Tell(request));
            Receive<Terminated>(_ => observer.OnFalse($"the front node gets Terminated for {client}"));
            Receive<string>(_ =>
            {
                if (watches)
                    Context.Watch(Sender);
                Timers.StartPeriodicTimer(client, Sender, TimeSpan.Zero, TimeSpan.FromMilliseconds(100));
            });
            Receive<IActorRef>(subscriber =>
            {
                ICanTell way = _sent++ % 5 == 2 ? Context.ActorSelection(subscriber.Path) : subscriber;
                if (Jobs.Recorder.IsOpen)
                    way.Tell(Jobs.Open(client), Self);
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
