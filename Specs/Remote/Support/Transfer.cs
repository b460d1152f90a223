namespace ActorUdp.Specs.Remote;

/// <summary>Large, numbered messages that always have a backlog, until they are stopped.</summary>
internal sealed class Transfer
{
    public const int MessageSize = 20_000;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(120);

    private readonly Task _running;
    private volatile bool _isStopped;
    private int _confirmed;

    /// <param name="from">The sender.</param>
    /// <param name="to">The receiver.</param>
    /// <param name="burst">How many messages are sent at once. Two bursts are on their way.</param>
    public Transfer(ActorSystem from, ActorSystem to, int burst = 20)
    {
        var address = ((ExtendedActorSystem)to).Provider.DefaultAddress;
        var path = to.ActorOf(Props.Create(() => new Counter()), "transfer").Path.ToStringWithAddress(address);
        Recipient = ((ExtendedActorSystem)from).Provider.ResolveActorRef(path);
        _running = Task.Run(() => RunAsync(burst));
    }

    public IActorRef Recipient { get; }

    /// <summary>Waits until more messages have arrived.</summary>
    public Task Flows(int count = 1)
    {
        var wanted = Volatile.Read(ref _confirmed) + count;
        return Eventually.Holds(
            () => Volatile.Read(ref _confirmed) >= wanted, () => $"The transfer is stuck. {_running.Exception}");
    }

    /// <summary>Sends no more, and checks that all messages have arrived once and in order.</summary>
    public Task Stop()
    {
        _isStopped = true;
        return _running;
    }

    private async Task RunAsync(int burst)
    {
        var sent = 0;
        var earlier = Task.CompletedTask;
        while (!_isStopped)
        {
            for (var i = 0; i < burst; i++)
            {
                var message = new byte[MessageSize];
                BitConverter.TryWriteBytes(message, sent++);
                Recipient.Tell(message);
            }
            var confirmed = ConfirmAsync(sent);
            await earlier;
            earlier = confirmed;
        }
        await earlier;
    }

    private async Task ConfirmAsync(int sent)
    {
        Assert.Equal(sent, await Recipient.Ask<int>("count", _timeout));
        Volatile.Write(ref _confirmed, sent);
    }

    /// <summary>Counts the messages that arrive in order. Any other one spoils the count.</summary>
    private sealed class Counter : UntypedActor
    {
        private int _count;

        protected override void OnReceive(object message)
        {
            if (message is byte[] numbered)
                _count = BitConverter.ToInt32(numbered) == _count ? _count + 1 : int.MinValue;
            else
                Sender.Tell(_count);
        }
    }
}
