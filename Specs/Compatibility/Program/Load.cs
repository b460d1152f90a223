using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;

namespace ActorUdp.Compatibility;

/// <summary>A message to an ordinary actor of another node.</summary>
/// <param name="Source">The node that has sent it, without its later incarnations.</param>
/// <param name="Number">Its number among the messages from there.</param>
internal sealed record Tick(string Source, int Number);

/// <summary>Asks the actor to confirm that it has received the messages before this one.</summary>
internal sealed record Confirm;

/// <summary>
/// What a node sends while others are replaced: orders to sharded entities, and numbered messages to ordinary actors.
/// </summary>
internal sealed class Load
{
    private const int OrdersAtATime = 10;
    private const int TicksAtATime = 50;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    // Akka drops messages to entities that move, with every transport. Applications repeat them.
    private static readonly TimeSpan _repeatAfter = TimeSpan.FromSeconds(2);

    // The number of senders grows with the square of the releases. Without pauses, they leave the cluster no time to move shards.
    private static readonly TimeSpan _orderPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan _tickPause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopped = new();
    private readonly ConcurrentDictionary<string, int> _answers = [];
    private readonly ConcurrentDictionary<string, int> _received = [];
    private readonly ConcurrentDictionary<string, (CancellationTokenSource Removed, Task<int> Sent)> _targets = [];
    private readonly ActorSystem _system;
    private readonly IActorRef _customers;
    private readonly string _source;
    private Task[] _workers = [];
    private int _orders;
    private string? _problem;

    public Load(ActorSystem system, IActorRef customers)
    {
        _system = system;
        _customers = customers;
        var self = Cluster.Get(system).SelfUniqueAddress;
        _source = $"{self.Address}#{self.Uid}";
        system.ActorOf(Props.Create(() => new Counter(this)), "counter");
    }

    /// <summary>Begins to send orders.</summary>
    public void Start() => _workers = [.. Enumerable.Range(0, OrdersAtATime).Select(_ => Task.Run(OrderAsync))];

    /// <summary>Waits until entities of a node answer.</summary>
    public async Task WaitForAnswersAsync(string node)
    {
        var before = _answers.GetValueOrDefault(node);
        await Expect.Becomes(
            () => _problem is not null || _answers.GetValueOrDefault(node) > before, $"sharded entities at {node} answer");
        Expect.That(_problem is null, _problem!);
    }

    /// <summary>Sends no more orders, and waits for the last answers.</summary>
    public async Task StopAsync()
    {
        await _stopped.CancelAsync();
        await Task.WhenAll(_workers).Happens("all orders are answered");
        Expect.That(_problem is null, _problem!);
    }

    /// <summary>Begins to send numbered messages to a node.</summary>
    public async Task AddTargetAsync(string node)
    {
        var selection = _system.ActorSelection(new RootActorPath(Address.Parse(node)) / "user" / "counter");
        var counter = await selection.ResolveOne(_limit).Arrives("the answer to Identify");
        var removed = new CancellationTokenSource();
        _targets[node] = (removed, Task.Run(() => TickAsync(counter, removed.Token)));
    }

    /// <summary>Sends nothing more to a node.</summary>
    /// <returns>The source and the number of messages, for <see cref="CheckAsync"/>.</returns>
    public async Task<string> RemoveTargetAsync(string node)
    {
        _targets.TryRemove(node, out var target);
        await target.Removed.CancelAsync();
        return $"{_source} {await target.Sent}";
    }

    /// <summary>Checks that all messages of a source have arrived here, once and in order.</summary>
    public async Task CheckAsync(string sent)
    {
        var source = sent.Split(' ')[0];
        var count = int.Parse(sent.Split(' ')[1]);
        await Expect.Becomes(
            () => _problem is not null || _received.GetValueOrDefault(source) >= count,
            $"all {count} messages of {source} arrive");
        Expect.That(_problem is null, _problem!);
    }

    private async Task OrderAsync()
    {
        while (!_stopped.IsCancellationRequested && _problem is null)
        {
            await Task.Delay(_orderPause);
            var order = Order.Create(Interlocked.Increment(ref _orders));
            var started = Stopwatch.GetTimestamp();
            while (true)
            {
                try
                {
                    var receipt = await _customers.Ask<Receipt>(order, _repeatAfter);
                    _answers.AddOrUpdate(receipt.Node, 1, (_, count) => count + 1);
                    break;
                }
                catch (AskTimeoutException) when (Stopwatch.GetElapsedTime(started) < _limit)
                {
                }
                catch (AskTimeoutException)
                {
                    _problem = $"a sharded entity didn't answer for {_limit.TotalSeconds:0} s, although the request was repeated";
                    return;
                }
            }
        }
    }

    private async Task<int> TickAsync(IActorRef counter, CancellationToken removed)
    {
        var sent = 0;
        while (!removed.IsCancellationRequested)
        {
            await counter.Ask<Confirm>(new Confirm()).Arrives($"the confirmation of {sent} messages");

            // A removal ends the pause, so that the last messages are still on their way when their node stops.
            await Task.Delay(_tickPause, removed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            for (var i = 0; i < TicksAtATime; i++)
                counter.Tell(new Tick(_source, ++sent));
        }
        return sent;
    }

    private sealed class Counter : ReceiveActor
    {
        public Counter(Load load)
        {
            Receive<Confirm>(confirm => Sender.Tell(confirm));
            Receive<Tick>(tick =>
            {
                var received = load._received.GetValueOrDefault(tick.Source);
                if (tick.Number != received + 1)
                    load._problem ??= $"message {tick.Number} of {tick.Source} followed message {received}";
                load._received[tick.Source] = tick.Number;
            });
        }
    }
}
