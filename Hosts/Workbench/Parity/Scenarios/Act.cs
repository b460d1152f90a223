namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>What a node does in a step of a scenario.</summary>
internal enum Act
{
    /// <summary>Starts at a free port. In a cluster, also joins the others.</summary>
    Start,

    /// <summary>Starts again at its last address.</summary>
    Restart,

    /// <summary>Starts again at its last address, with another name of the actor system.</summary>
    Rename,

    /// <summary>Starts in the process of another node, with the configuration that this one has at that time.</summary>
    Copy,

    /// <summary>Terminates the actor system.</summary>
    End,

    /// <summary>The process is killed.</summary>
    Kill,

    /// <summary>Asks an actor, through a reference.</summary>
    Ask,

    /// <summary>Asks an actor, through a selection.</summary>
    Select,

    /// <summary>Asks through a third node, whose actor forwards the question.</summary>
    Forward,

    /// <summary>Asks all children of an actor, through a selection with a wildcard.</summary>
    Children,

    /// <summary>Sends many numbered messages, which are answered one by one.</summary>
    Tell,

    /// <summary>Sends <see cref="Akka.Actor.Identify"/>.</summary>
    Identify,

    /// <summary>Uses <c>ResolveOne</c>.</summary>
    Resolve,

    /// <summary>Creates an actor on the other node, asks it, and stops it.</summary>
    Deploy,

    /// <summary>Lets the other node create an actor, and watches it.</summary>
    Watch,

    /// <summary>Stops one of its watched actors, which sends messages to its watcher before it stops.</summary>
    Stop,

    /// <summary>Sends a <see cref="PoisonPill"/> to an actor that it watches.</summary>
    Poison,

    /// <summary>Waits for <see cref="Akka.Actor.Terminated"/>.</summary>
    Terminated,

    /// <summary>Asks a node that answers and then terminates.</summary>
    Farewell,

    /// <summary>Sends messages to a node that is gone, and counts dead letters.</summary>
    Lose,

    /// <summary>Sends a message to another name of a node's host.</summary>
    Misname,

    /// <summary>Sends many numbered messages to an actor with a pinned dispatcher, or a bounded or priority mailbox.</summary>
    Fill,

    /// <summary>Blocks actors on the default dispatcher.</summary>
    Block,

    /// <summary>Gives an actor of the other node a long job with short steps.</summary>
    Employ,

    /// <summary>Ends the block or the job.</summary>
    Release,

    /// <summary>Several actors ask, and block until they have the answer.</summary>
    Wait,

    /// <summary>Asks questions that stay open. A third node may forward them.</summary>
    Open,

    /// <summary>Waits until the open questions have arrived.</summary>
    Collect,

    /// <summary>Answers the open questions.</summary>
    Answer,

    /// <summary>Asks many questions at once.</summary>
    Quiz,

    /// <summary>Tells the cluster that a node is down.</summary>
    Down,

    /// <summary>Waits until the cluster has the members that run.</summary>
    Members,

    /// <summary>Sends a message that nobody answers.</summary>
    Notify,

    /// <summary>All nodes are quiet for some seconds.</summary>
    Idle,

    /// <summary>The process is paused for some seconds.</summary>
    Pause,

    /// <summary>Drops all datagrams that the node sends, or lets them pass again.</summary>
    Filter,

    /// <summary>Uses <c>ResolveOne</c> for a closed port, and waits for the event about that.</summary>
    Knock,

    /// <summary>Reads the table of peers that the node keeps from Akka's events.</summary>
    Peers,

    /// <summary>Checks whether the log still mentions a node that has been gone for a while.</summary>
    Quiet,

    /// <summary>Checks the log of the whole scenario for warnings and errors.</summary>
    Log,
}
