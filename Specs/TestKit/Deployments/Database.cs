using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Persistence;
using Akka.Serialization;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>A database that all nodes share. Each call takes some virtual time. Thread-safe.</summary>
internal sealed class Database
{
    private static readonly ConditionalWeakTable<ActorSystem, Database> _ofSystem = [];

    public static string Settings { get; } = $$"""
        akka.persistence { journal.plugin = slow-journal, snapshot-store.plugin = no-snapshots }
        slow-journal { class = "{{NameOf<SlowJournal>()}}", plugin-dispatcher = akka.actor.default-dispatcher }
        slow-journal { replay-filter.mode = off, recovery-event-timeout = 1 h }
        no-snapshots { class = "{{NameOf<NoSnapshots>()}}", plugin-dispatcher = akka.actor.default-dispatcher }

        """;

    public TimeSpan Delay { get; set; } = TimeSpan.FromMilliseconds(10);

    private ConcurrentDictionary<string, ConcurrentQueue<(byte[] Bytes, int Serializer, string Manifest)>> Events { get; } = [];

    public void Attach(ActorSystem system) => _ofSystem.Add(system, this);

    private static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";

    // Akka's base class for journals continues on the thread pool, which virtual time doesn't wait for.
    private sealed class SlowJournal : UntypedActor, IWithTimers
    {
        private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;

        public ITimerScheduler Timers { get; set; } = null!;

        private Database Database => _ofSystem.GetValue(_system, _ => throw new InvalidOperationException("No database"));

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Due { Request: WriteMessages write }:
                    Write(write);
                    break;
                case Due { Request: ReplayMessages replay }:
                    Replay(replay);
                    break;
                case WriteMessages or ReplayMessages:
                    Timers.StartSingleTimer(key: new object(), new Due(message), Database.Delay);
                    break;
            }
        }

        private void Write(WriteMessages write)
        {
            write.PersistentActor.Tell(WriteMessagesSuccessful.Instance);
            foreach (var envelope in write.Messages)
            {
                if (envelope is not AtomicWrite { Payload: IEnumerable<IPersistentRepresentation> events })
                {
                    write.PersistentActor.Tell(new LoopMessageSuccess(envelope.Payload, write.ActorInstanceId), envelope.Sender);
                    continue;
                }
                foreach (var stored in events)
                {
                    var serializer = _system.Serialization.FindSerializerFor(stored.Payload);
                    var bytes = Serialization.WithTransport(_system, () => serializer.ToBinary(stored.Payload));
                    Database.Events.GetOrAdd(stored.PersistenceId, _ => new())
                        .Enqueue((bytes, serializer.Identifier, Serialization.ManifestFor(serializer, stored.Payload)));
                    write.PersistentActor.Tell(new WriteMessageSuccess(stored, write.ActorInstanceId), stored.Sender);
                }
            }
        }

        private void Replay(ReplayMessages replay)
        {
            var events = Database.Events.GetValueOrDefault(replay.PersistenceId)?.ToArray() ?? [];
            for (var i = 0; i < events.Length && i < replay.Max && i < replay.ToSequenceNr; i++)
            {
                var payload = _system.Serialization.Deserialize(events[i].Bytes, events[i].Serializer, events[i].Manifest);
                replay.PersistentActor.Tell(new ReplayedMessage(new Persistent(payload, i + 1, replay.PersistenceId)));
            }
            replay.PersistentActor.Tell(new RecoverySuccess(events.Length));
        }

        private sealed record Due(object Request) : INoSerializationVerificationNeeded;
    }

    private sealed class NoSnapshots : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is LoadSnapshot load)
                Sender.Tell(new LoadSnapshotResult(null, load.ToSequenceNr));
        }
    }
}
