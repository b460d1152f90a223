using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.TestKit.Network;

/// <summary>
/// The idle connections of a simulated network, for <c>fast-failover</c>. They have no delay and no loss. Their end is only seen
/// if the link isn't cut at that moment. Thread-safe.
/// </summary>
internal sealed class SimulatedIdleConnections(Fabric fabric)
{
    private const int FirstEphemeral = 49152;

    private readonly Lock _lock = new();
    private readonly List<Port> _ports = [];
    private readonly List<Connection> _open = [];
    private int _count;

    /// <summary>The connections as one incarnation of a node uses them.</summary>
    public IIdleConnections Of(HostNetwork network) => new Process(this, network);

    /// <summary>A process has been killed.</summary>
    public void OnKilled(HostNetwork network) => Close(port => port.Owner == network, IdleState.Closed);

    /// <summary>
    /// Something between two hosts ends the connections of one of them with FIN, although the other process runs.
    /// </summary>
    public void Forge(SimulatedHost watcher, SimulatedHost watched) =>
        End(connection => connection.From == watcher && connection.To.Owner.Host == watched, _ => IdleState.Closed);

    private bool Passes(SimulatedHost from, SimulatedHost to) =>
        !fabric.ConditionsOf(from, to).IsCut && !fabric.Rejects(from, to);

    private void Close(Predicate<Port> matches, IdleState state)
    {
        lock (_lock)
        {
            _ports.RemoveAll(matches);
            End(open => matches(open.To), open => Passes(open.To.Owner.Host, open.From) ? state : IdleState.Broken);
        }
    }

    private void End(Predicate<Connection> matches, Func<Connection, IdleState> state)
    {
        lock (_lock)
        {
            var ended = _open.FindAll(matches);
            _open.RemoveAll(matches);
            ended.ForEach(connection => connection.Report(state(connection)));
        }
    }

    private Ending Listen(HostNetwork owner, int requested, UInt128 ticket, out int number, CancellationToken stopped)
    {
        lock (_lock)
        {
            var ephemeral = FirstEphemeral + (_count++ % (IPEndPoint.MaxPort - FirstEphemeral));
            var port = new Port(owner, requested == 0 ? ephemeral : requested, ticket);
            if (_ports.Exists(other => other.Owner.Host == owner.Host && other.Number == port.Number))
                throw new SocketException((int)SocketError.AddressAlreadyInUse);
            _ports.Add(port);
            number = port.Number;
            stopped.Register(() => Close(other => ReferenceEquals(other, port), IdleState.Stopped));
            return new Ending(() => Close(other => ReferenceEquals(other, port), IdleState.Broken));
        }
    }

    private Ending Open(SimulatedHost from, IPEndPoint remote, UInt128 ticket, Action<IdleState> report)
    {
        lock (_lock)
        {
            var to = fabric.Hosts.FirstOrDefault(host => host.Address.Equals(remote.Address));
            var port = _ports.Find(port => port.Owner.Host == to && port.Number == remote.Port);
            var state = to is null || (to.Flows is not null && to.Flows != from.Flows) ? IdleState.Broken
                : to.NewFlows == NewFlows.Drop ? IdleState.Broken
                : fabric.Rejects(from, to) || to.NewFlows == NewFlows.Refuse ? IdleState.Refused
                : !Passes(from, to) || !Passes(to, from) ? IdleState.Broken
                : port is null ? IdleState.Refused
                : port.Ticket == ticket ? IdleState.Opened
                : IdleState.Broken;
            if (state == IdleState.Opened)
                _open.Add(new Connection(from, port!, report));
            report(state);
            return new Ending(() => End(connection => ReferenceEquals(connection.Report, report), _ => IdleState.Broken));
        }
    }

    private sealed record Port(HostNetwork Owner, int Number, UInt128 Ticket);

    private sealed record Connection(SimulatedHost From, Port To, Action<IdleState> Report);

    private sealed class Ending(Action end) : IDisposable
    {
        public void Dispose() => end();
    }

    private sealed class Process(SimulatedIdleConnections all, HostNetwork network) : IIdleConnections
    {
        public bool IsOwn(IPAddress address) => address.Equals(network.Host.Address);

        public IDisposable Listen(
            IPEndPoint local, UInt128 ticket, AkkaUid uid, out int port, CancellationToken stopped = default) =>
            all.Listen(network, local.Port, ticket, out port, stopped);

        public IDisposable Open(IPEndPoint remote, UInt128 ticket, AkkaUid uid, Action<IdleState> report) =>
            all.Open(network.Host, remote, ticket, report);
    }
}
