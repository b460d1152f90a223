namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>The actors that each node has from its start.</summary>
internal static class Residents
{
    public const int Children = 3;
    public const int LastWords = 20;

    public static void Create(ActorSystem system)
    {
        system.ActorOf(Props.Create<EchoActor>(), "echo");
        system.ActorOf(Props.Create<ForwardingActor>(), "forwarder");
        system.ActorOf(Props.Create<ParentActor>(), "parent");
        system.ActorOf(Props.Create<MakingActor>(), "maker");
        system.ActorOf(Props.Create<FarewellActor>(), "farewell");
        system.ActorOf(Props.Create<WatchingActor>(), "watcher");
        system.ActorOf(Props.Create<ClerkActor>(), "clerk");
        system.ActorOf(Props.Create<SinkActor>(), "sink");
        var peers = system.ActorOf(Props.Create<PeerTable>(), PeerTable.Name);
        system.EventStream.Subscribe(peers, typeof(Akka.Remote.AssociationEvent));
        Workers.Create(system);
    }

    /// <summary>Sends each message back.</summary>
    public sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) =>
            (message is LetterFrom letter ? letter.Author : Sender).Tell(message);
    }

    /// <summary>Answers nothing.</summary>
    public sealed class SinkActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }

    /// <summary>Passes messages on, so that another node answers them.</summary>
    public sealed class ForwardingActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Forwarded forwarded)
                forwarded.To.Forward(forwarded.Message);
        }
    }

    /// <summary>Has children that answer.</summary>
    public sealed class ParentActor : UntypedActor
    {
        protected override void PreStart()
        {
            for (var i = 0; i < Children; i++)
                Context.ActorOf(Props.Create<EchoActor>());
        }

        protected override void OnReceive(object message)
        {
        }
    }

    /// <summary>Answers, and terminates the actor system.</summary>
    public sealed class FarewellActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            Sender.Tell(message);
            Context.System.Terminate();
        }
    }

    /// <summary>Makes actors for others.</summary>
    public sealed class MakingActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Make make)
                Sender.Tell(Context.ActorOf(Props.Create(() => new MortalActor(make)), make.Name));
        }
    }

    /// <summary>Sends messages to its watcher before it stops.</summary>
    public sealed class MortalActor(Make make) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            for (var i = 1; i <= LastWords; i++)
                make.Watcher.Tell(new LastWord(make.Name, i));
            Context.Stop(Self);
        }
    }
}
