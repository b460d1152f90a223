using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Time;

/// <summary>The actors that have work, and the choice of the next one. The lock of <see cref="Turns"/> guards it.</summary>
internal sealed class ReadyTurns
{
    private readonly Queue<Turn> _turns = new();

    /// <summary>
    /// Draws the next actor. Null: they run in the order of their arrival. Each mailbox keeps its own order, and has at most one
    /// turn here. So any choice is one that Akka's dispatchers could make.
    /// </summary>
    public Random? Order { get; set; }

    public Trap? Trap { get; set; }

    public int Count => _turns.Count;

    public void Add(Turn turn) => _turns.Enqueue(turn);

    /// <summary>Returns null if no actor may run.</summary>
    public Turn? Take()
    {
        while (_turns.Count > 0)
        {
            for (var skipped = _turns.Count > 1 ? Order?.Next(_turns.Count) : 0; skipped > 0; skipped--)
                _turns.Enqueue(_turns.Dequeue());
            var turn = _turns.Dequeue();
            if (Trap?.TryCatch(turn) != true)
                return turn;
        }
        return null;
    }
}

/// <summary>Work of an actor system, with the random numbers of that system.</summary>
internal readonly record struct Turn(
    IRunnable Work, AkkaRandom Random, ActorSystem? System = null, string Dispatcher = "", NodeProcess? Process = null)
{
    public void Run()
    {
        ApplicationClock.ForgetRead();
        using (Random.Use())
        {
            if (Process is null)
                Firewall.Run(System, Work);
            else
                Process.Run(Work);
        }
    }
}
