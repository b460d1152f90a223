using System.Runtime.CompilerServices;
using ActorUdp.Remote.Internals;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>Gives each probe of Akka's TestKit in one actor system a <see cref="ProbeReader{T}"/>. Thread-safe.</summary>
internal sealed class Probes : ActorProducerPluginBase
{
    private static readonly ConditionalWeakTable<ActorSystem, Probes> _ofSystems = [];

    // Null: the system is no node, so each test has its own network.
    private readonly VirtualTime? _ofNode;

    private Probes(VirtualTime? ofNode) => _ofNode = ofNode;

    /// <summary>The time that the caller's wait uses. Null: the real one.</summary>
    public VirtualTime? Time => (_ofNode ?? SpecClock.Current) is { IsDisposed: false } time ? time : null;

    /// <summary>Watches the system <c>Sys</c> of the calling test. Akka's TestKit makes its test actor the current one.</summary>
    public static void WatchSystemOfTest()
    {
        if (ActorCell.GetCurrentSelfOrNoSender() is not ActorRefWithCell { Underlying: var cell })
            return;
        if (cell.Props.Type == TestKitInternals.Probe)
            Watch(cell.System);
    }

    /// <summary>Watches the present and future probes of a system.</summary>
    public static void Watch(ActorSystem system)
    {
        if (TestKitInternals.Probe is null || _ofSystems.TryGetValue(system, out _))
            return;
        var probes = new Probes(VirtualTime.Find(system.Settings.Config));
        if (!_ofSystems.TryAdd(system, probes))
            return;
        TestKitInternals.AddPluginForProbes(system, probes);
        foreach (var actor in ((ExtendedActorSystem)system).Provider.SystemGuardian.Children.OfType<ActorRefWithCell>())
            probes.TryWrap(actor.Underlying.Props);
    }

    public override bool CanBeAppliedTo(Type actorType) => actorType == TestKitInternals.Probe;

    public override void AfterIncarnated(ActorBase actor, IActorContext context) => TryWrap(context.Props);

    private void TryWrap(Props props)
    {
        if (props.Type != TestKitInternals.Probe || Fields.Read(props.Arguments.FirstOrDefault(), "_parent") is not { } channel)
            return;
        var type = typeof(ProbeReader<>).MakeGenericType(channel.GetType().GenericTypeArguments);
        var property = channel.GetType().GetProperty("Reader")!;
        var reader = property.GetValue(channel);
        var field = Fields.Find(channel.GetType(), "<Reader>k__BackingField");
        if (!type.IsInstanceOfType(reader))
            field?.SetValue(channel, Activator.CreateInstance(type, reader, this));
    }
}
