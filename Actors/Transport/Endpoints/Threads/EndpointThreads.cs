using System.Runtime.CompilerServices;
using ActorUdp.Configuration;
using ActorUdp.Timing;

namespace ActorUdp.Endpoints;

/// <summary>The threads of a transport (<c>actor-udp.threads</c>), and which of them runs each link. Thread-safe.</summary>
/// <remarks>
/// The first thread reads the listener's socket, which gets the data of all peers. So if there are others, they run the
/// receivers. Senders and receivers are spread separately, because most traffic may have one direction.
/// </remarks>
internal sealed class EndpointThreads : IDisposable
{
    private static readonly ConditionalWeakTable<ActorSystem, EndpointThreads> _ofSystem = [];

    private readonly EndpointThread[] _all;
    private readonly int[] _senders;
    private readonly int[] _receivers;

    public EndpointThreads(ActorSystem system, TransportClock clock, UdpSettings settings, bool prefersBatches)
    {
        _all = [.. Enumerable.Range(0, settings.Threads)
            .Select(index => new EndpointThread(clock, settings.IdleStrategy, NameOf("actor-udp", index), prefersBatches))];
        (_senders, _receivers) = (new int[_all.Length], new int[_all.Length]);
        _ofSystem.AddOrUpdate(system, this);
    }

    public IReadOnlyList<EndpointThread> All => _all;

    /// <summary>The threads of an actor system's transport; null if it isn't started or the network is simulated.</summary>
    public static EndpointThreads? Of(ActorSystem system) => _ofSystem.TryGetValue(system, out var threads) ? threads : null;

    /// <summary>The dispatcher whose actors run on a thread.</summary>
    public string DispatcherOf(EndpointThread? thread) => NameOf(UdpTransport.Dispatcher, Array.IndexOf(_all, thread));

    /// <summary>Chooses the thread with the fewest links of a kind. The link keeps it until <see cref="Release"/>.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="wanted">The thread, if the link has no choice.</param>
    public EndpointThread Take(EndpointKind kind, EndpointThread? wanted = null)
    {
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

    public void Release(EndpointKind kind, EndpointThread thread)
    {
        lock (_all)
            CountsOf(kind)[Array.IndexOf(_all, thread)]--;
    }

    public void Dispose() => Array.ForEach(_all, thread => thread.Dispose());

    private static string NameOf(string first, int index) => index > 0 ? $"{first}-{index + 1}" : first;

    private int[] CountsOf(EndpointKind kind) => kind == EndpointKind.Receiver ? _receivers : _senders;
}
