using Akka.Persistence;

namespace ActorUdp.Judge.Programs;

/// <summary>A persistent entity or singleton whose state doesn't matter.</summary>
internal abstract class PersistentEntity : ReceivePersistentActor
{
    protected PersistentEntity() => RecoverAny(_ => { });

    public override string PersistenceId => Self.Path.ToStringWithoutAddress();
}
