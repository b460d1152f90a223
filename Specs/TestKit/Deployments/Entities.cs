using Akka.Cluster.Sharding;
using Akka.Persistence;

namespace ActorUdp.Specs.TestKit.Deployments;

public enum EntityKind
{
    /// <summary>It processes a command at once.</summary>
    Plain,

    /// <summary>It processes a command when that is stored.</summary>
    Persistent,

    /// <summary>It waits for a reply for each command, and stashes the others meanwhile.</summary>
    Stashing,

    /// <summary>It passivates after each command, and needs some time to stop.</summary>
    Passivating,

    /// <summary>It passes its commands to a persistent child.</summary>
    Parent,
}

/// <summary>The command with a number of one sender, for the entity of a kind in a shard.</summary>
internal sealed record Command(int Shard, EntityKind Kind, string Sender, int Number)
{
    public string Entity => $"{Shard}-{Kind}";
}

/// <summary>What an entity tells the spec, and how long it waits for others.</summary>
internal sealed record Surroundings(Action<Command> OnProcessed, Func<TimeSpan> Delay);

internal static class Entities
{
    public static Props PropsOf(string id, Surroundings around) => Enum.Parse<EntityKind>(id.Split('-')[1]) switch
    {
        EntityKind.Persistent => Props.Create(() => new Stored(id, around)),
        var kind => Props.Create(() => new Simple(id, kind, around)),
    };

    public sealed class Extractor : IMessageExtractor
    {
        public string? EntityId(object message) => (message as Command)?.Entity;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => EntityId(message) is { } entity ? ShardId(entity) : null;

        public string ShardId(string entityId, object? messageHint = null) => entityId.Split('-')[0];
    }

    private sealed class Stored(string id, Surroundings around) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        // Without its events, which the spec doesn't need.
        public override Recovery Recovery => Recovery.None;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (message is Command command)
                Persist("event", _ => around.OnProcessed(command));
        }
    }

    private sealed class Simple(string id, EntityKind kind, Surroundings around) : UntypedActor, IWithUnboundedStash, IWithTimers
    {
        private const string Stop = "stop", Reply = "reply";

        private IActorRef? _child;
        private bool _isWaiting;
        private bool _isStopping;

        public IStash Stash { get; set; } = null!;

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Command when _isWaiting:
                    Stash.Stash();
                    break;
                case Command when kind == EntityKind.Parent:
                    (_child ??= Context.ActorOf(Props.Create(() => new Stored(id, around)))).Forward(message);
                    break;
                case Command command:
                    around.OnProcessed(command);
                    if (kind == EntityKind.Stashing)
                        Wait();
                    else if (kind == EntityKind.Passivating)
                        Context.Parent.Tell(new Passivate(Stop));
                    break;
                case Stop:
                    _isStopping = true;
                    Wait();
                    break;
                case Reply when _isStopping:
                    Context.Stop(Self);
                    break;
                case Reply:
                    _isWaiting = false;
                    Stash.UnstashAll();
                    break;
            }
        }

        private void Wait()
        {
            _isWaiting = true;
            Timers.StartSingleTimer(key: new object(), Reply, around.Delay());
        }
    }
}
