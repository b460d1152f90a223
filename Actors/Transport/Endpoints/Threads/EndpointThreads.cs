using System.Runtime.CompilerServices;
using ActorUdp.Sockets;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>The threads of a transport (<c>actor-udp.threads</c>), and which of them runs each link. Thread-safe.</summary>
/// <remarks>
/// The first thread reads the listener's socket, which gets the data of all peers. So if there are others, they run the
/// receivers. Senders and receivers are spread separately, because most traffic may have one direction. A simulated network has
/// no threads: the default dispatcher runs its actors.
/// </remarks>
internal sealed class EndpointThreads : IDisposable
{
    /// <summary>The dispatcher of the first thread.</summary>
    public const string Dispatcher = "actor-udp-dispatcher";

    private static readonly ConditionalWeakTable<ActorSystem, EndpointThreads> _ofSystem = [];

    private readonly ILoggingAdapter _log;
    private readonly EndpointThread[] _all;
    private readonly int[] _senders;
    private readonly int[] _receivers;

    public EndpointThreads(NodeServices services)
    {
        _log = services.Log;
        var count = services.Environment.Network.IsSimulated ? 0 : services.Settings.Threads;
        _all = [.. Enumerable.Range(0, count).Select(index => NewThread(services, index))];
        _senders = new int[count];
        _receivers = new int[count];
        Timer = First?.Timer ?? new DeadlineTimer(services.Clock, "actor-udp-timer");
        HandlerLock = count > 1 ? new() : null;
        if (count == 0)
            return;
        _ofSystem.AddOrUpdate(services.System, this);
        FailedCalls.OfProcess.Subscribe(Log);
    }

    public IReadOnlyList<EndpointThread> All => _all;

    /// <summary>It has the listener's socket, and all work without a link.</summary>
    public EndpointThread? First => _all.FirstOrDefault();

    /// <summary>For deadlines that belong to no certain thread.</summary>
    public DeadlineTimer Timer { get; }

    /// <summary>Lets only one of several threads run a handler at a time. Null if there is one thread.</summary>
    public Lock? HandlerLock { get; }

    /// <summary>The threads of an actor system's transport; null if it isn't started or the network is simulated.</summary>
    public static EndpointThreads? Of(ActorSystem system) => _ofSystem.TryGetValue(system, out var threads) ? threads : null;

    /// <summary>The dispatcher whose actors run on a thread.</summary>
    public string DispatcherOf(EndpointThread? thread) => NameOf(Dispatcher, Array.IndexOf(_all, thread));

    /// <summary>Chooses the thread with the fewest links of a kind. The link keeps it until <see cref="Release"/>.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="wanted">The thread, if the link has no choice.</param>
    public EndpointThread? Take(EndpointKind kind, EndpointThread? wanted = null)
    {
        if (_all is [])
            return null;
        lock (_all)
        {
            var counts = CountsOf(kind);
            var first = kind == EndpointKind.Receiver && _all.Length > 1 ? 1 : 0;
            var index = wanted is null
                ? Enumerable.Range(first, _all.Length - first).MinBy(i => (counts[i], _senders[i] + _receivers[i]))
                : Array.IndexOf(_all, wanted);
            counts[index]++;
            return _all[index];
        }
    }

    public void Release(EndpointKind kind, EndpointThread? thread)
    {
        if (thread is null)
            return;
        lock (_all)
            CountsOf(kind)[Array.IndexOf(_all, thread)]--;
    }

    public void Dispose()
    {
        FailedCalls.OfProcess.Unsubscribe(Log);
        Array.ForEach(_all, thread => thread.Dispose());
        Timer.Dispose();
    }

    private static EndpointThread NewThread(NodeServices services, int index) =>
        new(
            services.Clock,
            services.Settings.IdleStrategy,
            NameOf("actor-udp", index),
            services.Remoting is null ? null : LevelOf(services.Counters));

    private static TrafficLevel LevelOf(TransportCounters counters) => new(
        () => (counters.BytesSent + counters.BytesReceived, counters.MessagesDelivered), () => counters.Sends.Read().Messages);

    private static string NameOf(string first, int index) => index > 0 ? $"{first}-{index + 1}" : first;

    private void Log(FailedCalls.Entry failed) =>
        _log.Info("{Call} doesn't work in this process ({Cause}). {Effect}", failed.Name, failed.Cause, failed.Effect);

    private int[] CountsOf(EndpointKind kind) => kind == EndpointKind.Receiver ? _receivers : _senders;
}
