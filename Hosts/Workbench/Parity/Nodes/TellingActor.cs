namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>Sends numbered messages, and checks that each is answered, in order.</summary>
internal sealed class TellingActor : UntypedActor
{
    private const int Size = 200;

    private readonly IActorRef _to;
    private readonly int _count;
    private readonly TaskCompletionSource<Outcome> _result;
    private int _answers;
    private int _last;

    public TellingActor(IActorRef to, int count, TimeSpan timeLimit, TaskCompletionSource<Outcome> result)
    {
        _to = to;
        _count = count;
        _result = result;
        Context.SetReceiveTimeout(timeLimit);
    }

    public static Props Create(IActorRef to, int count, TimeSpan timeLimit, TaskCompletionSource<Outcome> result) =>
        Props.Create(() => new TellingActor(to, count, timeLimit, result));

    protected override void PreStart()
    {
        string text = new('x', Size);
        for (var i = 1; i <= _count; i++)
            _to.Tell(new Numbered(i, text));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Numbered { Number: int number } when number <= _last:
                End(Outcome.Other("answered in another order, or twice", $"{number} after {_last}"));
                break;
            case Numbered { Number: int number }:
                _last = number;
                if (++_answers == _count)
                    End(Outcome.Best("answered in order"));
                break;
            case ReceiveTimeout:
                End(Outcome.Other(_answers == 0 ? "not answered" : "partly answered", $"{_answers} of {_count}"));
                break;
        }
    }

    private void End(Outcome outcome)
    {
        _result.TrySetResult(outcome);
        Context.Stop(Self);
    }
}
