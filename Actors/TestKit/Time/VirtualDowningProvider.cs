using Akka.Cluster;
using Akka.Cluster.SBR;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Akka's split-brain resolver, except that <c>stable-after</c> follows the network's clock. The resolver measures it in real
/// time. It is therefore started only when it can decide.
/// </summary>
internal sealed class VirtualDowningProvider(ActorSystem system, Cluster cluster) : IDowningProvider
{
    private readonly SplitBrainResolverProvider _provider = new(system, cluster);

    public TimeSpan DownRemovalMargin => _provider.DownRemovalMargin;

    public Props DowningActorProps => Props.Create(() => new Waiting(_provider, cluster));

    /// <summary>Waits until the members and their reachability haven't changed for some time.</summary>
    private sealed class Waiting(SplitBrainResolverProvider provider, Cluster cluster) : UntypedActor, IWithTimers
    {
        private readonly TimeSpan _stableAfter =
            Context.System.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after");

        private IActorRef _resolver = ActorRefs.Nobody;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => cluster.Subscribe(
            Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));

        protected override void PostStop() => cluster.Unsubscribe(Self);

        protected override void OnReceive(object message)
        {
            if (message is not Stable)
            {
                Context.Stop(_resolver);
                _resolver = ActorRefs.Nobody;
                Timers.StartSingleTimer(nameof(Stable), Stable.Instance, _stableAfter);
            }
            else if (!cluster.State.Unreachable.IsEmpty)
            {
                var props = provider.DowningActorProps;
                object[] arguments = [.. props.Arguments.Select(argument => argument is TimeSpan ? TimeSpan.Zero : argument)];
                _resolver = Context.ActorOf(new Props(props.Type, arguments));
            }
        }

        private sealed class Stable : INoSerializationVerificationNeeded
        {
            public static readonly Stable Instance = new();
        }
    }
}
