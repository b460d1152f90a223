namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>Keeps questions open until it is told to answer them.</summary>
internal sealed class ClerkActor : UntypedActor
{
    /// <summary>How many questions a caller asks at once.</summary>
    public const int Questions = 20;

    /// <summary>Is answered when all questions have arrived.</summary>
    public const string Collect = "collect";

    /// <summary>Lets it answer the questions.</summary>
    public const string Answer = "answer";

    private readonly List<(object Question, IActorRef Caller)> _open = [];
    private IActorRef? _collector;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Collect:
                _collector = Sender;
                break;
            case Answer:
                _open.ForEach(open => open.Caller.Tell(open.Question));
                _open.Clear();
                Sender.Tell(Answer);
                break;
            default:
                _open.Add((message, Sender));
                break;
        }
        if (_open.Count >= Questions)
            _collector?.Tell(Collect);
    }
}
