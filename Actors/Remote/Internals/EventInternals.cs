using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Internals;

/// <summary>How Akka's own remoting publishes the events about its connections.</summary>
internal static class EventInternals
{
    private const string Manager = "Akka.Remote.EndpointManager";
    private const string Writer = "Akka.Remote.EndpointWriter";
    private const string Publisher = "Akka.Remote.EventPublisher";
    private const string OfManager = "_eventPublisher";
    private const string OfWriter = "EventPublisher";
    private const string SystemOfPublisher = "System";
    private const string StreamOfSystem = "_eventStream";

    public static AkkaFeature Feature() => new(
        "The filter for events about Akka's TCP connections",
        AkkaEntry.Member(Manager, OfManager, AkkaEntry.Remote),
        AkkaEntry.Member(Writer, OfWriter, AkkaEntry.Remote),
        AkkaEntry.Member(Publisher, $"set_{SystemOfPublisher}", AkkaEntry.Remote),
        AkkaEntry.Field(typeof(ActorSystemImpl), StreamOfSystem, typeof(EventStream)),

        // ChosenTcpSpec checks them.
        AkkaEntry.Later($"an {Publisher} that only uses the event stream of its system"),
        AkkaEntry.Later($"the accepted connection and both addresses as the first arguments of {Writer}"));

    public static bool IsManager(Props props) => props.Type.FullName == Manager;

    /// <summary>Null unless the actor has one of Akka's connections, or dials it.</summary>
    public static (Address Local, Address Remote, bool IsInbound)? ConnectionOf(Props props) =>
        props.Type.FullName == Writer && props.Arguments is [var accepted, Address local, Address remote, ..]
            ? (local, remote, accepted is not null)
            : null;

    /// <summary>
    /// Creates a <see cref="ThisActorSystemQuarantinedEvent"/>. From Akka 1.5.76 on, it has the UID of the other system, without
    /// which the split-brain resolver ignores it. Specs pass a type with the constructors of that version.
    /// </summary>
    public static T QuarantinedBy<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        Address local, Address remote, AkkaUid uid)
    {
        if (typeof(T).GetConstructor([typeof(Address), typeof(Address), typeof(int?)]) is { } withUid)
            return (T)withUid.Invoke([local, remote, uid.IsKnown ? uid.Value : null]);
        return (T)Activator.CreateInstance(typeof(T), local, remote)!;
    }

    /// <summary>Lets the manager, or the actor of a connection, publish its events on another stream.</summary>
    public static Props Divert(Props props, EventStream stream)
    {
        var system = RuntimeHelpers.GetUninitializedObject(typeof(ActorSystemImpl));
        typeof(ActorSystemImpl).GetField(StreamOfSystem, AkkaEntry.Any)!.SetValue(system, stream);
        var publisher = props.Type.GetField(IsManager(props) ? OfManager : OfWriter, AkkaEntry.Any)!;
        return Props.CreateBy(new Producer(props, publisher, system), props.Arguments).WithDeploy(props.Deploy);
    }

    private sealed class Producer(Props original, FieldInfo publisher, object system) : IIndirectActorProducer
    {
        public Type ActorType => original.Type;

        public ActorBase Produce()
        {
            var actor = original.NewActor();
            publisher.FieldType.GetProperty(SystemOfPublisher)!.SetValue(publisher.GetValue(actor), system);
            return actor;
        }

        public void Release(ActorBase actor)
        {
        }
    }
}
