using Akka.Actor.Setup;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// Akka's own remoting accepts messages before ActorUdp has started. Other nodes already send to one that restarts.
/// </summary>
public sealed class EarlyMessageSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("Remote")]
    [InlineData("Cluster")]
    public async Task A_message_that_arrives_during_the_start_finds_the_transport(string provider)
    {
        var other = Start("other", Remoting.DotNetty);
        var (asker, associated) = (other.Probe(), other.Subscribe(typeof(AssociatedEvent)));
        var config = ConfigurationFactory.ParseString($$"""
            akka.actor.provider = "ActorUdp.Remote.Udp{{provider}}ActorRefProvider, ActorUdp.Remote"
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
            akka.loggers = ["{{typeof(EarlyLogger).AssemblyQualifiedName}}"]
            akka { stdout-loglevel = OFF, logger-startup-timeout = 60 s }
            """);
        var pause = new WhenListening(address =>
        {
            other.System.ActorSelection($"{address}/system/actor-udp").Tell(new Identify(0), asker);
            associated.ExpectMsg<AssociatedEvent>(_timeout);

            // Time for the message to be read. No event shows that it waits.
            asker.ExpectNoMsg(TimeSpan.FromMilliseconds(300));
        });

        var system = await Task.Factory.StartNew(
            () => ActorSystem.Create("early", BootstrapSetup.Create().WithConfig(config).And(pause)),
            TaskCreationOptions.LongRunning);
        try
        {
            Assert.NotNull((await asker.ExpectMsgAsync<ActorIdentity>(_timeout)).Subject);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private sealed class WhenListening(Action<Address> run) : Setup
    {
        public Action<Address> Run => run;
    }

    /// <summary>
    /// Loggers start before the remoting, so this one can subscribe in time. The starting thread publishes the event.
    /// </summary>
    private sealed class EarlyLogger : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is not InitializeLogger)
                return;
            var system = (ExtendedActorSystem)Context.System;
            var run = system.Settings.Setup.Get<WhenListening>().Value.Run;
            var subscriber = new Subscriber(
                system.Provider, listening => run(((RemotingListenEvent)listening).ListenAddresses[0]));
            system.EventStream.Subscribe(subscriber, typeof(RemotingListenEvent));
            Sender.Tell(new LoggerInitialized());
        }
    }
}
