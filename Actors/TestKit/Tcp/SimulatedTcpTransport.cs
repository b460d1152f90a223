using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.TestKit.Network;
using ActorUdp.TestKit.Processes;
using Akka.Remote.Transport;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// Takes the place of DotNetty wherever a real node would run it: without ActorUdp, or with settings that only DotNetty has. Akka
/// creates it, because the configuration names it. Thread-safe.
/// </summary>
internal sealed class SimulatedTcpTransport : Transport
{
    private const int Port = SimulatedNetwork.DefaultPort;

    private readonly TaskCompletionSource<IAssociationEventListener> _akka = new();
    private readonly List<TcpConnection> _connections = [];
    private readonly HostNetwork _network;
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
        Address = new(SchemeIdentifier, system.Name, config.GetString("public-hostname"), Port);

        // Akka's own listener only fills a mailbox. That of ActorUdp reads datagrams, which a paused node must not do.
        var hasActorUdp = ((ExtendedActorSystem)system).Provider is IUdpProvider;
        Reader = hasActorUdp ? LibraryTurns.OnOwnThreads(NodeProcess.Current!) : PipeScheduler.Inline;
    }

    public Address Address { get; }

    public TcpMachine Machine => _network.ProcessTcp.Machine;

    /// <summary>Passes on what arrives. DotNetty has threads of its own for that.</summary>
    public PipeScheduler Reader { get; }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        _network.ProcessTcp.Listen(Port, Accept);
        return Task.FromResult((Address, _akka));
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
        var association = Add(connection, Address.WithHost($"{connection.Remote.Address}").WithPort(connection.Remote.Port));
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
        return new(this, connection, remote);
    }
}
