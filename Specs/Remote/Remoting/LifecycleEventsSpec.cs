using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;

namespace ActorUdp.Specs.Remote;

/// <summary>The order of Akka's events about connections.</summary>
public sealed class LifecycleEventsSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp, "")]
    [InlineData(Remoting.Udp, "akka.coordinated-shutdown.run-by-actor-system-terminate = off")]
    [InlineData(Remoting.DotNetty, "")]
    public async Task RemotingShutdownEvent_is_the_last_event(Remoting remoting, string settings)
    {
        RemoteNode a = Start("a", remoting, settings), b = Start("b", remoting);
        ConcurrentQueue<RemotingLifecycleEvent> events = [];
        Subscriber.Add<RemotingLifecycleEvent>(a, events.Enqueue);
        await a.Reaches(b);

        await a.DisposeAsync();

        Assert.IsType<RemotingShutdownEvent>(events.Last());
        Assert.IsType<DisassociatedEvent>(events.OfType<AssociationEvent>().Last(other => other is not AssociationErrorEvent));
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_quarantine_is_published_before_the_end_of_the_connection(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        await a.Reaches(b);
        if (NodeWiring.Of(a.System) is { } udp)
        {
            // Akka is slow: its event arrives when the connection has ended, and the transport's events are published.
            var link = udp.Peers.Find(b.Address)!.Link();
            Subscriber.Add<QuarantinedEvent>(a, _ =>
            {
                SpinWait.SpinUntil(() => link.IsRemoved, _timeout);
                var published = new TaskCompletionSource();
                udp.Local.Services.Events.Run(published.SetResult);
                published.Task.Wait(_timeout);
            });
        }
        var events = a.Subscribe(typeof(QuarantinedEvent));
        a.System.EventStream.Subscribe(events, typeof(DisassociatedEvent));

        ((IRemoteActorRefProvider)a.Provider).Quarantine(b.Address, b.Uid);

        await events.FishForMessageAsync(happened => happened is QuarantinedEvent, _timeout);
        await events.ExpectMsgAsync<DisassociatedEvent>(_timeout);
    }

    [Fact]
    public async Task A_client_that_only_sends_is_announced_before_its_first_message_and_after_its_last()
    {
        RemoteNode server = Start("server", Remoting.Udp), client = Start("client", Remoting.Udp);
        var seen = server.Subscribe(typeof(AssociationEvent));

        client.Provider.ResolveActorRef(seen.Ref.Path.ToSerializationFormatWithAddress(server.Address)).Tell("reading");

        var began = await seen.ExpectMsgAsync<AssociatedEvent>(_timeout);
        Assert.Equal((client.Address, true), (began.RemoteAddress, began.IsInbound));
        await seen.ExpectMsgAsync("reading", _timeout);
        await client.DisposeAsync();
        await seen.ExpectMsgAsync<DisassociatedEvent>(_timeout);
    }

    [Fact]
    public async Task The_end_of_a_connection_follows_a_message_that_is_still_being_deserialized()
    {
        const string Settings = $"actor-udp.path = tcp\n{ObservedSerializer.Settings}\n";
        using var proxy = new TcpProxy();
        var server = Start("server", Remoting.Udp, Settings + proxy.Settings);
        var client = Start("client", Remoting.Udp, Settings);
        var seen = server.Subscribe(typeof(DisassociatedEvent));
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously), mayEnd = new();
        ObservedSerializer.Observer.Of(server.System).Deserializing = _ =>
        {
            begun.SetResult();
            mayEnd.Task.Wait(_timeout);
        };
        var last = new Numbered("last", 1);
        client.Provider.ResolveActorRef(seen.Ref.Path.ToSerializationFormatWithAddress(server.Address)).Tell(last);
        await begun.Task.WaitAsync(_timeout);

        proxy.Stop();
        var dialer = NodeWiring.Of(server.System)!.Local.Inbound.Single();
        await Eventually.Holds(() => dialer.DeliveryWaits > 0 || seen.HasMessages, () => "The server hasn't noticed the end.");
        mayEnd.SetResult();

        await seen.ExpectMsgAsync(last, _timeout);
        await seen.ExpectMsgAsync<DisassociatedEvent>(_timeout);
    }

    [Theory]
    [InlineData(7, 7)]
    [InlineData(0, null)]
    public void The_news_of_a_quarantine_has_the_UID_if_Akka_has_room_for_it(int uid, int? expected)
    {
        Address local = Address.Parse("akka.tcp://a@a:1"), remote = Address.Parse("akka.tcp://b@b:2");

        Assert.Equal(new(local, remote, expected), EventInternals.QuarantinedBy<EventOf1576>(local, remote, uid));
        Assert.Equal(remote, EventInternals.QuarantinedBy<ThisActorSystemQuarantinedEvent>(local, remote, uid).RemoteAddress);
    }

    /// <summary>Has the constructors that <see cref="ThisActorSystemQuarantinedEvent"/> has from Akka 1.5.76 on.</summary>
    private sealed record EventOf1576(Address Local, Address Remote, int? Uid)
    {
        public EventOf1576(Address local, Address remote)
            : this(local, remote, null)
        {
        }
    }
}
