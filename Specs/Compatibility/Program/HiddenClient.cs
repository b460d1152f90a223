using System.Net.Sockets;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>A server, and a client that names a port at which nobody listens. Both end after one visit.</summary>
internal static class HiddenClient
{
    /// <returns>The path of the server's actor.</returns>
    public static string Serve()
    {
        var system = (ExtendedActorSystem)Start("server", publicPort: 0);
        system.ActorOf(Props.Create<Desk>(), "desk");
        return $"{system.Provider.DefaultAddress}/user/desk";
    }

    /// <returns>The server's messages.</returns>
    public static async Task<string> VisitAsync(string desk)
    {
        var closed = Ports.Reserve();
        using var silent = Ports.Bind(SocketType.Dgram, closed);
        var system = Start("client", closed);
        var received = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorSelection(desk).Tell("hello", system.ActorOf(Props.Create<Visitor>(received), "visitor"));
        var messages = await received.Task.WaitAsync(TimeSpan.FromMinutes(2));
        system.ActorSelection(desk).Tell(PoisonPill.Instance);
        await system.Terminate();
        return messages;
    }

    private static ActorSystem Start(string name, int publicPort) => ActorSystem.Create(name, $$"""
        akka {
          loglevel = WARNING
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}}, public-port = {{publicPort}} }
        }
        """);

    private sealed class Desk : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            Sender.Tell("reference");
            Context.ActorSelection(Sender.Path).Tell("selection");
        }

        protected override void PostStop() => Context.System.Terminate();
    }

    private sealed class Visitor(TaskCompletionSource<string> received) : UntypedActor
    {
        private readonly List<object> _messages = [];

        protected override void OnReceive(object message)
        {
            _messages.Add(message);
            if (_messages.Count == 2)
                received.SetResult(string.Join(' ', _messages));
        }
    }
}
