using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>Decides which messages wait in a <see cref="PeerMailbox"/>, and drains it on the executor. Thread-safe.</summary>
/// <param name="local">This node.</param>
/// <param name="turn">Has the mailbox. All peers with a host and port share it, because one may take over from another.</param>
/// <param name="deadLetters">Gets the messages that are given up.</param>
/// <param name="next">Writes a message.</param>
internal sealed class PeerWriter(LocalNode local, SerializerTurn turn, DeadLetterLog deadLetters, MessageSender next) : IRunnable
{
    // So many messages are written before other work gets the thread.
    private const int MaximumTurn = 256;

    private readonly PeerMailbox _mailbox = turn.Mailbox;

    /// <summary>Whether a message waits although it follows no other one.</summary>
    public static bool IsLeftToWriter(RemotePeer peer, in Outgoing message)
    {
        if (message.NeedsTurn)
            return true;

        // An actor that serves many must not wait for a serializer. Akka's own remoting serializes on another thread anyway.
        var servesMany = message.Sequence.IsShard
            || ((message.Recipient.IsRoutee || SharedActors.IsRunning) && message.Message is not ISystemMessage);
        return servesMany && !peer.Snapshot.UsesAkkaRemote;
    }

    /// <param name="message">The message.</param>
    /// <param name="mustWait">The result of <see cref="IsLeftToWriter"/>.</param>
    /// <returns>False if the message needn't wait, so that the caller writes it.</returns>
    public bool TryAdd(in Outgoing message, bool mustWait)
    {
        if (!_mailbox.TryAdd(message, mustWait, out var needsWriter))
            return false;
        if (needsWriter)
            local.Messages.Execute(this);
        return true;
    }

    /// <summary>Makes dead letters of the messages that no thread has begun to write.</summary>
    public void GiveUp(Rejection why) => _mailbox.TakeAll().ForEach(message => Write(message, why));

    public void Execute() => Run();

    public void Run()
    {
        var end = local.EndOfTurn();
        MailboxQueue? queue = null;
        for (var taken = 0; taken == 0 || queue is not null; taken++)
        {
            var continues = taken == 0 || (taken < MaximumTurn && Environment.TickCount64 < end);
            if (_mailbox.TakeNext(ref queue, continues, out var message))
                local.Messages.Execute(this);
            if (queue is not null)
                Write(message, local.IsShutDown ? Rejection.ShuttingDown : null);
        }
    }

    private void Write(in Outgoing message, Rejection? refusal)
    {
        try
        {
            if (refusal is { } why)
                deadLetters.Reject(message.Message, message.Sender, message.Recipient, why);
            else
                next.WriteWaiting(message);
        }
        catch (OutOfMemoryException e) when (refusal is null)
        {
            Write(message, WaitingMessages.NoMemory(e));
        }
        catch (Exception e)
        {
            // For example, a subscriber to dead letters that isn't an actor. The other messages must still be sent.
            local.Log.Error(
                e, "Sending {MessageType} to {Recipient} has failed.", message.Message.GetType(), message.Recipient);
        }
    }
}
