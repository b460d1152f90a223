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
    private readonly HostNetwork _network;
    private readonly TcpMachine _machine;
    private readonly Address _address;
    private readonly TimeSpan _connectionTimeout;
    private bool _hasEnded;

    public SimulatedTcpTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size")!.Value;
        _connectionTimeout = config.GetTimeSpan("connection-timeout");
        _network = (HostNetwork)TransportEnvironment.Of(system).Network;
        _machine = _network.TcpMachine(Time.VirtualTime.Of(system.Settings.Config).Clock);
        _address = new(SchemeIdentifier, system.Name, _network.Host.Name, Port);
        _network.Severed += End;
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        lock (_machine.Lock)
            _machine.Listen(Port, Accept);
        return Task.FromResult((_address, _akka));
    }

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var found = IPAddress.TryParse(remoteAddress.Host, out var literal) ? literal : _network.Find(remoteAddress.Host!);
        if (found is null)
            return Task.FromException<AssociationHandle>(new SocketException((int)SocketError.HostNotFound));
        lock (_machine.Lock)
        {
            if (_hasEnded)
                return Task.FromException<AssociationHandle>(new InvalidAssociationException("The transport has shut down."));
            var connection = _machine.Dial(
                new(found, remoteAddress.Port ?? 0), dialed => new SimulatedAssociation(_machine, dialed, _address, remoteAddress));
            var opened = ((SimulatedAssociation)connection.User!).Opened;
            _machine.CreateTimer(GiveUp).Change(_connectionTimeout, Timeout.InfiniteTimeSpan);
            return opened;

            void GiveUp()
            {
                if (!opened.IsCompleted)
                    connection.End(SocketError.TimedOut);
            }
        }
    }

    public override Task<bool> Shutdown()
    {
        End();
        return Task.FromResult(true);
    }

    // Only once, because the next process may have the machine when the actors of a crashed one stop.
    private void End()
    {
        lock (_machine.Lock)
        {
            if (_hasEnded)
                return;
            _hasEnded = true;
            _machine.OnProcessEnded();
        }
    }

    private SimulatedAssociation Accept(TcpConnection connection)
    {
        var remote = _address.WithHost($"{connection.Remote.Address}").WithPort(connection.Remote.Port);
        var association = new SimulatedAssociation(_machine, connection, _address, remote);
        const TaskContinuationOptions AtOnce =
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion;
        Task.WhenAll(association.Opened, _akka.Task).ContinueWith(
            _ => _akka.Task.Result.Notify(new InboundAssociation(association)), default, AtOnce, TaskScheduler.Default);
        return association;
    }
}
