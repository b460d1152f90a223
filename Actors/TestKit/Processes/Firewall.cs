using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.TestKit.Search;

namespace ActorUdp.TestKit.Processes;

/// <summary>Keeps a program from the real network, because its settings may name real services. Thread-safe.</summary>
/// <param name="allowed">The targets that the test allows. Without a port, all ports are allowed.</param>
/// <param name="warnings">Gets each refusal, because the program may catch its exception.</param>
internal sealed class Firewall((string Host, int? Port)[] allowed, Warnings warnings)
{
    // Clients of databases look a name up, and then connect to its address.
    private readonly ConcurrentDictionary<string, IPAddress[]> _lookedUp = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads <c>host</c> or <c>host:port</c>, or the path of a Unix socket. Null: it is none of them.</summary>
    public static (string Host, int? Port)? Parse(string? target)
    {
        if (target is ['/', ..])
            return (target, null);
        var isValid = Uri.TryCreate($"tcp://{target}", UriKind.Absolute, out var uri)
            && uri is { Host.Length: > 0, PathAndQuery: "/", UserInfo: "" };
        return isValid ? (uri!.IdnHost, uri.Port < 0 ? null : uri.Port) : null;
    }

    /// <exception cref="SocketException">The test doesn't allow it.</exception>
    public void CheckConnection(string host, int? port)
    {
        if (allowed.Any(target => (target.Port ?? port) == port && LeadsTo(target.Host, host)))
            return;
        var name = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        throw RefuseTarget(port is null ? name : $"{name}:{port}");
    }

    /// <inheritdoc cref="CheckConnection"/>
    public void CheckLookup(string name)
    {
        if (IPAddress.TryParse(name, out _))
            return;
        if (allowed.Any(target => AreSame(target.Host, name)))
            _lookedUp[name] = Dns.GetHostAddresses(name);
        else if (!((string[])["", "localhost", Dns.GetHostName()]).Any(own => AreSame(own, name)))
            throw RefuseTarget(name);
    }

    /// <param name="caller">The class that would open a port.</param>
    public SocketException RefusePort(string caller) =>
        Refuse($"A simulated program may not open a real port with {caller}. Remove the service that does, in ConfigureServices.");

    private static bool AreSame(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private bool LeadsTo(string name, string host) =>
        AreSame(name, host) || _lookedUp.GetValueOrDefault(name, []).Any(address => AreSame($"{address}", host));

    private SocketException RefuseTarget(string target) => Refuse(
        $"A simulated program may not connect to {target}. Replace the service that does, or add the target to AllowedTargets.");

    private SocketException Refuse(string problem)
    {
        warnings.Add(problem);
        return new((int)SocketError.AccessDenied, problem);
    }
}
