using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Search;
using Akka.Actor.Internal;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// Keeps a node from the real network, because its settings may name real services. Each node has one.
/// <see cref="ConnectionEvents"/> and <see cref="Rewritten.SocketChecks"/> ask it. Thread-safe.
/// </summary>
internal sealed class Firewall
{
    private static readonly ConditionalWeakTable<ActorSystem, Firewall> _ofSystems = [];

    // For the code of nodes that runs outside a process.
    private static readonly AsyncLocal<Firewall?> _entered = new();

    // Without a port, all ports are allowed.
    private readonly ConcurrentQueue<(string Host, int? Port)> _allowed = [];

    // Clients of databases look a name up, and then connect to its address.
    private readonly ConcurrentDictionary<(string Name, string Address), bool> _lookedUp = [];
    private readonly Warnings _warnings;

    /// <param name="warnings">Gets each refusal, because the node may catch its exception.</param>
    public Firewall(Warnings warnings)
    {
        _warnings = warnings;
        ConnectionEvents.Watch();
    }

    /// <summary>That of the node whose code calls. Null: the test calls.</summary>
    public static Firewall? Current => NodeProcess.Current?.Firewall ?? _entered.Value ?? OfActor;

    // In real time, a dispatcher of the application has threads of its own.
    private static Firewall? OfActor =>
        InternalCurrentActorCellKeeper.Current is { } actor && !IsOfTest(actor) ? Of(actor.System) : null;

    /// <summary>Runs the work of an actor system behind its firewall.</summary>
    public static void Run(ActorSystem? system, IRunnable work)
    {
        if (system is not null && Of(system) is { } firewall)
            firewall.Run(work);
        else
            work.Run();
    }

    /// <summary>Runs work, and all tasks and threads that it starts, behind this firewall.</summary>
    public void Run(IRunnable work)
    {
        var outer = _entered.Value;
        _entered.Value = this;
        try
        {
            work.Run();
        }
        finally
        {
            _entered.Value = outer;
        }
    }

    /// <summary>Puts the actors of a system behind this firewall.</summary>
    public void Guard(ActorSystem system) => _ofSystems.AddOrUpdate(system, this);

    /// <param name="targets">Each is <c>host</c> or <c>host:port</c>, or the path of a Unix socket.</param>
    /// <exception cref="ArgumentException">One is none of them.</exception>
    public void Allow(IEnumerable<string> targets)
    {
        foreach (var target in targets)
        {
            _allowed.Enqueue(Parse(target) ?? throw new ArgumentException(
                $"AllowedTargets contains '{target}'; examples: localhost, db.test:5432, [::1]:80"));
        }
    }

    /// <exception cref="SocketException">The test doesn't allow it.</exception>
    public void CheckConnection(string host, int? port)
    {
        if (_allowed.Any(target => (target.Port ?? port) == port && LeadsTo(target.Host, host)))
            return;
        var name = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        throw RefuseTarget(port is null ? name : $"{name}:{port}");
    }

    /// <inheritdoc cref="CheckConnection"/>
    public void CheckLookup(string name)
    {
        if (IPAddress.TryParse(name, out _))
            return;
        if (_allowed.Any(target => AreSame(target.Host, name)))
            LookUp(name);
        else if (!((string[])["", "localhost", Dns.GetHostName()]).Any(own => AreSame(own, name)))
            throw RefuseTarget(name);
    }

    /// <param name="caller">The class that would open a port.</param>
    public SocketException RefusePort(string caller) =>
        Refuse($"A simulated node may not open a real port with {caller}. Remove the service that does.");

    // Akka's TestKit makes a test's thread look like an actor. Its dispatcher for the calling thread has no ID.
    private static bool IsOfTest(ActorCell actor) =>
        actor.Dispatcher.Id is not { } id || id.StartsWith("akka.test.", StringComparison.Ordinal);

    private static Firewall? Of(ActorSystem system) => _ofSystems.TryGetValue(system, out var firewall) ? firewall : null;

    private static (string Host, int? Port)? Parse(string? target)
    {
        if (target is ['/', ..])
            return (target, null);
        var isValid = Uri.TryCreate($"tcp://{target}", UriKind.Absolute, out var uri)
            && uri is { Host.Length: > 0, PathAndQuery: "/", UserInfo: "" };
        return isValid ? (uri!.IdnHost, uri.Port < 0 ? null : uri.Port) : null;
    }

    private static bool AreSame(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private bool LeadsTo(string name, string host)
    {
        if (AreSame(name, host) || _lookedUp.ContainsKey((name, host)))
            return true;

        // .NET's own clients look a name up unseen.
        var mayBeItsAddress = IPAddress.TryParse(host, out _) && Uri.CheckHostName(name) == UriHostNameType.Dns;
        if (mayBeItsAddress)
            LookUp(name);
        return _lookedUp.ContainsKey((name, host));
    }

    private void LookUp(string name)
    {
        try
        {
            foreach (var address in Dns.GetHostAddresses(name))
                _lookedUp[(name.ToLowerInvariant(), $"{address}")] = true;
        }
        catch (SocketException)
        {
            // The name leads nowhere. The node's own lookup reports that.
        }
    }

    private SocketException RefuseTarget(string target) => Refuse(
        $"A simulated node may not connect to {target}. Replace the service that does, or add the target to AllowedTargets.");

    private SocketException Refuse(string problem)
    {
        _warnings.Add(problem);
        return new((int)SocketError.AccessDenied, problem);
    }
}
