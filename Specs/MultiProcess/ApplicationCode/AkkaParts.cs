using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Event;

namespace ActorUdp.Specs.MultiProcess.ApplicationCode;

/// <summary>The parts of Akka that the configuration of an application can replace. They record where they run.</summary>
internal static class AkkaParts
{
    public const string Logger = "logger";
    public const string Subscriber = "subscriber of the event stream";
    public const string Mailbox = "mailbox, which may compare priorities";
    public const string Dispatcher = "executor of a dispatcher";

    /// <summary>Akka logs as much as it can, also about the actors of the transport.</summary>
    public static Config Config { get; } = ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = DEBUG
          stdout-loglevel = DEBUG
          stdout-logger-class = "{{NameOf<RecordingLogger>()}}"
          loggers = ["{{NameOf<RecordingLogger>()}}"]
          # After this time, Akka would stop the transport's actors itself, and log that on their thread.
          coordinated-shutdown.phases.before-actor-system-terminate.timeout = 30 s
          actor {
            debug { lifecycle = on, autoreceive = on, event-stream = on, unhandled = on }
            telemetry.enabled = on
            default-mailbox.mailbox-type = "{{NameOf<RecordingMailbox>()}}"
            default-dispatcher.executor = "{{NameOf<RecordingExecutorConfigurator>()}}"
          }
        }
        """);

    private static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}

public sealed class RecordingLogger : MinimalLogger
{
    protected override void Log(object message) => Places.Enter(AkkaParts.Logger);
}

/// <summary>An actor reference that runs code of the application on the thread that sends a message.</summary>
internal sealed class RecordingRef(ActorSystem system, string place) : MinimalActorRef
{
    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)system).Provider;

    public override ActorPath Path => Provider.RootPath / "recording";

    protected override void TellInternal(object message, IActorRef sender) => Places.Enter(place);
}

public sealed class RecordingMailbox(Settings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<UnboundedMessageQueue>
{
    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new Queue();

    private sealed class Queue : IMessageQueue, IUnboundedMessageQueueSemantics
    {
        private readonly UnboundedMessageQueue _messages = new();

        public bool HasMessages => _messages.HasMessages;

        public int Count => _messages.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            Places.Enter(AkkaParts.Mailbox);
            _messages.Enqueue(receiver, envelope);
        }

        public bool TryDequeue(out Envelope envelope) => _messages.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _messages.CleanUp(owner, deadletters);
    }
}

public sealed class RecordingExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new Executor(id);

    private sealed class Executor(string id) : ExecutorService(id)
    {
        public override void Execute(IRunnable run)
        {
            Places.Enter(AkkaParts.Dispatcher);
            ThreadPool.UnsafeQueueUserWorkItem(static run => run.Run(), run, preferLocal: false);
        }

        public override void Shutdown()
        {
        }
    }
}
