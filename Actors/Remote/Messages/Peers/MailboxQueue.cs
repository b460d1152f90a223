namespace ActorUdp.Remote.Messages;

/// <summary>Identifies the messages in a <see cref="PeerMailbox"/> that must stay in order.</summary>
/// <param name="Sequence">Their shard, region or caller; otherwise none.</param>
/// <param name="Recipient">Otherwise, a hash of their recipient's path.</param>
internal readonly record struct MailboxKey(Sequence Sequence, int Recipient)
{
    /// <summary>Remote deployments. No caller has such a name.</summary>
    public static MailboxKey Deployments { get; } = new(new(Region: null, Name: "/"), 0);

    public static MailboxKey Of(in Outgoing message)
    {
        if (message.Recipient.IsDaemon)
            return Deployments;
        if (!message.Sequence.IsNone)
            return new(message.Sequence, 0);
        return new(default, message.Recipient.HashFor(message.Message));
    }
}

/// <summary>The messages with one key. The first one stays until it is written. Guarded by the lock of its mailbox.</summary>
internal sealed class MailboxQueue : Queue<Outgoing>
{
    public MailboxKey Key { get; set; }

    /// <summary>Whether a thread writes the first message.</summary>
    public bool IsServed { get; set; }

    /// <summary>Whether that thread may call the application's serializers.</summary>
    public bool HasTurn { get; set; }
}
