using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.TestKit.Network;
using Akka.Remote.Transport;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// Takes the place of DotNetty below Akka's own remoting. Akka creates it, because the configuration names it. Thread-safe.
/// </summary>
internal sealed class SimulatedTcpTransport : Transport
{
    private const int Port = SimulatedNetwork.DefaultPort;

    private readonly TaskCompletionSource<IAssociationEventListener> _akka = new();
    private readonly List<TcpConnection> _connections = [];
    private readonly HostNetwork _network;
    private readonly Address _address;
    private readonly TimeSpan _connectionTimeout;
    private bool _isShutDown;

    public SimulatedTcpTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size")!.Value;
        _connectionTimeout = config.GetTimeSpan("connection-timeout");
        _network = (HostNetwork)TransportEnvironment.Of(system).Network;
        _address = new(SchemeIdentifier, system.Name, config.GetString("public-hostname"), Port);
    }

    private TcpMachine Machine => _network.ProcessTcp.Machine;

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _network.ProcessTcp.Listen(Port, Accept);
        return Task.FromResult((_address, _akka));
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var host = IPAddress.TryParse(remoteAddress.Host, out var literal)
            ? literal
            : await _network.AskNameServer(remoteAddress.Host!).ConfigureAwait(false);
        return await Dial(new(host, remoteAddress.Port ?? 0), remoteAddress).ConfigureAwait(false);
    }

    public override Task<bool> Shutdown()
    {
        lock (Machine.Lock)
        {
            _isShutDown = true;
            _network.ProcessTcp.Listen(Port, accept: null);
            _connections.ForEach(connection => connection.Abandon());
        }
        return Task.FromResult(true);
    }

    private Task<AssociationHandle> Dial(IPEndPoint remote, Address address)
    {
        lock (Machine.Lock)
        {
            if (_isShutDown)
                throw new InvalidAssociationException("The transport has shut down.");
            var connection = _network.ProcessTcp.Dial(remote, dialed => Add(dialed, address));
            var opened = ((SimulatedAssociation)connection.User!).Opened;
            Machine.CreateTimer(GiveUp).Change(_connectionTimeout, Timeout.InfiniteTimeSpan);
            return opened;

            void GiveUp()
            {
                if (!opened.IsCompleted)
                    connection.End(SocketError.TimedOut);
            }
        }
    }

    private SimulatedAssociation Accept(TcpConnection connection)
    {
        var association = Add(connection, _address.WithHost($"{connection.Remote.Address}").WithPort(connection.Remote.Port));
        const TaskContinuationOptions AtOnce =
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion;
        Task.WhenAll(association.Opened, _akka.Task).ContinueWith(
            _ => _akka.Task.Result.Notify(new InboundAssociation(association)), default, AtOnce, TaskScheduler.Default);
        return association;
    }

    private SimulatedAssociation Add(TcpConnection connection, Address remote)
    {
        _connections.RemoveAll(earlier => !earlier.IsWritable);
        _connections.Add(connection);
        return new(Machine, connection, _address, remote, MaximumPayloadBytes);
    }
}
