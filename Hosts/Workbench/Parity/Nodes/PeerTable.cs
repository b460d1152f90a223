using Akka.Remote;

namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>Keeps a table of peers from Akka's remoting events, as programs do.</summary>
internal sealed class PeerTable : UntypedActor
{
    public const string Name = "peers";

    private readonly HashSet<Address> _peers = [];

    // Those that have left the table since it was last read, also if they have returned.
    private readonly HashSet<Address> _lost = [];
    private readonly HashSet<Address> _failed = [];

    public static string Describe(IEnumerable<string> peers, IEnumerable<string> lost) =>
        $"has [{List(peers)}], lost [{List(lost)}]";

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociatedEvent began:
                _peers.Add(began.RemoteAddress);
                break;
            case DisassociatedEvent ended:
                if (_peers.Remove(ended.RemoteAddress))
                    _lost.Add(ended.RemoteAddress);
                break;
            case AssociationErrorEvent error:
                _failed.Add(error.RemoteAddress);
                break;
            case HasFailed question:
                Sender.Tell(_failed.Contains(question.Node));
                break;
            case Read read:
                Sender.Tell(Describe(_peers.Select(peer => peer.System), _lost.Select(peer => peer.System)));
                if (read.IsLast)
                    _lost.Clear();
                break;
        }
    }

    private static string List(IEnumerable<string> names) => string.Join(' ', names.Order(StringComparer.Ordinal));

    /// <param name="IsLast">Whether the next reader only wants to know about later losses.</param>
    public sealed record Read(bool IsLast) : INoSerializationVerificationNeeded;

    public sealed record HasFailed(Address Node) : INoSerializationVerificationNeeded;
}
