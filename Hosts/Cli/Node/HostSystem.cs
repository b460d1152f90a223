using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Node;

/// <summary>The actor system of a verb, with its transport.</summary>
internal sealed class HostSystem : IAsyncDisposable
{
    // The time for the rest of the shutdown, after the transport has flushed.
    private static readonly TimeSpan _shutdownMargin = TimeSpan.FromSeconds(3);

    private HostSystem(ActorSystem system, UdpTransport transport)
    {
        System = system;
        Transport = transport;
    }

    public ActorSystem System { get; }

    public UdpTransport Transport { get; }

    /// <summary>Starts the node, and waits until its port is bound.</summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="prepare">Called with the actor system before its transport starts.</param>
    /// <exception cref="CommandException">The configuration is wrong, or the address can't be bound.</exception>
    public static async Task<HostSystem> StartAsync(HostOptions options, Action<ActorSystem>? prepare = null)
    {
        var config = HostConfiguration.Build(options);
        StderrLogger.StartsUp = true;
        ActorSystem? system = null;
        try
        {
            system = ActorSystem.Create("actorudp", config);
            prepare?.Invoke(system);
            var transport = UdpTransport.Get(system);
            if (options.Headers is { } headers)
            {
                transport.ConfigureWebSocket = (_, socket, _) =>
                {
                    foreach (var name in headers.AllKeys)
                        socket.SetRequestHeader(name!, headers[name]);
                    return ValueTask.CompletedTask;
                };
            }
            await transport.Bound.ConfigureAwait(false);
            return new HostSystem(system, transport);
        }
        catch (Exception e) when (e is BindException or ConfigurationException)
        {
            if (system is not null)
                await system.Terminate().ConfigureAwait(false);
            throw new CommandException(e.Message, ExitCode.Failure, e);
        }
        finally
        {
            StderrLogger.StartsUp = false;
        }
    }

    /// <summary>
    /// Starts an actor that passes replies from other nodes to <paramref name="handler"/>, each as a <see cref="PeerMessage"/>,
    /// and the transport's events if <paramref name="events"/> is true. It is registered under the name of its path.
    /// </summary>
    public IActorRef OpenPort(Action<object> handler, bool events)
    {
        var port = events ? OpenEvents(System, handler) : System.ActorOf(Props.Create<Port>(handler));
        Transport.Register(port.Path.Name, port);
        return port;
    }

    /// <summary>
    /// Starts an actor that passes the transport's events to <paramref name="handler"/>. To receive all events, call it before
    /// the transport starts.
    /// </summary>
    public static IActorRef OpenEvents(ActorSystem system, Action<object> handler)
    {
        var port = system.ActorOf(Props.Create<Port>(handler));
        system.EventStream.Subscribe(port, typeof(TransportEvent));
        return port;
    }

    /// <summary>Starts an actor, and registers it under a name that other nodes can send messages to.</summary>
    public IActorRef Register(string name, Props props)
    {
        var actor = System.ActorOf(props, name);
        Transport.Register(name, actor);
        return actor;
    }

    /// <summary>Waits until the peer is connected.</summary>
    /// <exception cref="CommandException">The connection failed. The message contains the reason.</exception>
    public async Task ConnectAsync(PeerAddress peer, CancellationToken cancellationToken)
    {
        try
        {
            await Transport.ConnectAsync(peer, cancellationToken).ConfigureAwait(false);
        }
        catch (PeerUnavailableException e)
        {
            var isPortOpen = e.Reason == UnavailableReason.Timeout ? Transport.Core.Outbound.Find(peer)?.Knock.IsPortOpen : null;
            throw new PeerFailedException(e, isPortOpen switch
            {
                false => $". Its TCP port {peer.Port} doesn't accept a connection from this machine either. An Akka node only "
                    + "answers addresses that have reached that port. If the node runs, check the firewall's rules for TCP",
                true => $". Its TCP port {peer.Port} accepts connections. Check that UDP is open, and that no proxy is in front "
                    + "of that port, because an Akka node keeps UDP closed behind one",
                null => "",
            });
        }
    }

    /// <summary>
    /// Flushes, closes the connections, and stops all actors. Doesn't wait much longer than the timeout of the flush.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        var ended = System.Terminate();
        var limit = Transport.Settings.ShutdownFlushTimeout + _shutdownMargin;
        if (await Task.WhenAny(ended, Task.Delay(limit)).ConfigureAwait(false) != ended)
            Output.Note($"the actor system did not end within {Human.Duration(limit)}");
    }
}
