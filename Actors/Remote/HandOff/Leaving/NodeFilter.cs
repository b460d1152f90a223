using System.Collections.Immutable;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Answers the questions of leaving nodes. They are <c>Identify</c>, so Akka answers for a node without this filter.
/// </summary>
internal sealed class NodeFilter(HandOffContext context, IActorRef self) : MailboxFilter(context, self)
{
    public const string Name = "actor-udp-leave";

    /// <summary>The answer has the ID <see cref="Leaves"/> if this node doesn't stay.</summary>
    public const string Stays = "stays", Leaves = "leaves";

    /// <summary>The answer comes when this node's proxies send no more messages to the singletons of the sender's node.</summary>
    public const string Hold = "hold";

    private readonly Dictionary<Address, (IActorRef Sender, Task Held)> _open = [];
    private volatile ImmutableList<Member> _hosts = [];

    /// <summary>The members that have sent <see cref="Hold"/>, and aren't exiting yet. Any thread.</summary>
    public IEnumerable<Member> Hosts => _hosts.Where(host => host.Equals(Context.Membership.Find(host.Address)));

    protected override bool IsWaiting => _open.Count > 0;

    protected override bool Passes(in Envelope envelope)
    {
        var members = Context.Membership;
        switch (envelope)
        {
            case { Message: Identify { MessageId: Stays }, Sender: { } sender }:
                sender.Tell(new ActorIdentity(members.Leaves ? Leaves : Stays, Self), Self);
                return false;
            case { Message: Identify { MessageId: Hold }, Sender: { } sender }
                when members.Find(members.AddressOf(sender)) is { } host && !_hosts.Contains(host):
                _hosts = [.. Hosts, host];
                _open[host.Address] = (sender, Task.WhenAll(Context.Filters<ProxyFilter>().Select(proxy =>
                {
                    var request = new ProxyFilter.HostLeaves(host.Address, new());
                    proxy.Self.Tell(request, ActorRefs.NoSender);
                    return request.Done.Task;
                })));
                return false;
            default:
                return true;
        }
    }

    protected override void Poll()
    {
        var members = Context.Membership;
        foreach (var (host, (sender, held)) in _open.ToArray())
        {
            // If both became Exiting together, the next manager might ask this node for the singleton, and wait for the margin.
            var exitsFirst = Context.Departure.IsReadyToExit && Context.Singletons.Managers.Any()
                && members.Find(members.Cluster.SelfAddress) is not null;
            if (members.Find(host) is null || (held.IsCompleted && !exitsFirst))
            {
                _open.Remove(host);
                sender.Tell(new ActorIdentity(Hold, Self), Self);
            }
        }
    }

    /// <summary>The owner of the mailbox.</summary>
    public sealed class Actor : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);
    }
}
