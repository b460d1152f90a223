using System.Reflection;
using Akka.Cluster;
using Akka.Cluster.SBR;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// Akka's own split-brain resolver with <c>down-all-when-unstable</c> in virtual time. The TestKit normally replaces it.
/// </summary>
internal sealed class AkkasTimes(ActorSystem system, Cluster cluster) : IDowningProvider
{
    private readonly SplitBrainResolverProvider _provider = new(system, cluster);

    /// <summary>HOCON. Later lines replace its values.</summary>
    public static string Settings { get; } = $"""
        akka.cluster.downing-provider-class = "{typeof(AkkasTimes).FullName}, {typeof(AkkasTimes).Assembly.GetName().Name}"
        akka.cluster.split-brain-resolver.down-all-when-unstable = on

        """;

    public TimeSpan DownRemovalMargin => _provider.DownRemovalMargin;

    public Props DowningActorProps => Props.Create(() => new ResolverClock(_provider));

    /// <summary>
    /// The resolver compares two points in time with the real clock. This actor keeps them in the far future until they have
    /// passed in virtual time, and then moves them to the far past.
    /// </summary>
    private sealed class ResolverClock(SplitBrainResolverProvider provider) : UntypedActor
    {
        private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

        private static readonly Type _resolver = typeof(Cluster).Assembly.GetType("Akka.Cluster.SBR.SplitBrainResolverBase")!;
        private static readonly FieldInfo _stable = _resolver.GetField("_stableDeadline", Hidden)!;
        private static readonly FieldInfo _changes = _resolver.GetField("_reachabilityChangedStats", Hidden)!;
        private static readonly FieldInfo _firstChange =
            _changes.FieldType.GetField("<FirstChangeTimestamp>k__BackingField", Hidden)!;
        private static readonly PropertyInfo _actor = typeof(ActorCell).GetProperty("Actor", Hidden | BindingFlags.Public)!;
        private static readonly DateTime _future = DateTime.UtcNow.AddYears(1);
        private static readonly DateTime _past = DateTime.UtcNow.AddYears(-1);

        private readonly SplitBrainResolverSettings _settings = new(Context.System.Settings.Config);
        private ICancelable? _timer;
        private TimeSpan _stableSince;
        private TimeSpan _unstableSince;

        protected override void PreStart()
        {
            var resolver = (ActorRefWithCell)Context.ActorOf(provider.DowningActorProps);
            var (scheduler, interval) = (Context.System.Scheduler, TimeSpan.FromMilliseconds(100));

            // Not a message, because time also passes while the node is paused.
            _timer = scheduler.Advanced.ScheduleRepeatedlyCancelable(
                interval, interval, () => Adjust(_actor.GetValue(resolver.Underlying), scheduler.MonotonicClock));
        }

        protected override void PostStop() => _timer?.Cancel();

        protected override void OnReceive(object message) => Unhandled(message);

        private static DateTime Move(DateTime current, ref TimeSpan since, TimeSpan limit, TimeSpan now)
        {
            // Any other value is the resolver's: the period has begun again.
            since = current == _future || current == _past ? since : now;
            return now - since >= limit ? _past : _future;
        }

        private void Adjust(object? resolver, TimeSpan now)
        {
            if (resolver is null)
                return;
            var stable = (Akka.Remote.Deadline)_stable.GetValue(resolver)!;
            _stable.SetValue(
                resolver, new Akka.Remote.Deadline(Move(stable.When, ref _stableSince, _settings.DowningStableAfter, now)));
            var (changes, limit) = (_changes.GetValue(resolver), _settings.DowningStableAfter + _settings.DownAllWhenUnstable);
            _firstChange.SetValue(changes, Move((DateTime)_firstChange.GetValue(changes)!, ref _unstableSince, limit, now));
        }
    }
}
