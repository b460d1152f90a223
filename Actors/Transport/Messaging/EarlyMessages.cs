using ActorUdp.Endpoints;
using Akka.Actor.Setup;

namespace ActorUdp.Messaging;

/// <summary>
/// Keeps the messages for a recipient that only exists some time after the port has opened, such as a consensus engine that loads
/// its state. As a setup of the actor system, it is registered before the port opens. Thread-safe.
/// </summary>
/// <remarks>
/// A kept message pauses its lane, so further ones wait at the sender. The control lane is never paused, because it also shows
/// Akka.Cluster that the peer lives. So <c>send-queue.replicas</c> limits what is kept.
/// </remarks>
/// <param name="name">The name of the recipient.</param>
/// <param name="streams">The name of its streams. Their senders ask again by themselves, so nothing is kept for it.</param>
internal sealed class EarlyMessages(string name, string streams) : Setup
{
    // The memory of a message besides its payload, in bytes.
    private const int Overhead = 256;

    private readonly Lock _lock = new();
    private readonly Queue<EarlyMessage> _kept = [];
    private long _bytes;

    // Null until all kept messages are handed over.
    private PayloadHandler? _successor;

    public void RegisterWith(RecipientRegistry recipients)
    {
        recipients.Register(name, new Recipient(OnMessage) { MayPostpone = true });
        recipients.Register(streams, new Recipient((in ReceivedPayload _) => { }));
    }

    /// <summary>Passes the kept messages on, in their order and on this thread. Only the first call has an effect.</summary>
    /// <param name="take">Gets each kept message. It must not throw.</param>
    /// <param name="successor">Gets all later messages.</param>
    public void HandOver(Action<EarlyMessage> take, PayloadHandler successor)
    {
        while (TakeNext(successor) is { } message)
        {
            take(message);
            message.OnHandled();
        }
    }

    private EarlyMessage? TakeNext(PayloadHandler successor)
    {
        lock (_lock)
        {
            if (!_kept.TryDequeue(out var message))
                _successor ??= successor;
            return message;
        }
    }

    private void OnMessage(in ReceivedPayload message)
    {
        PayloadHandler? successor;
        lock (_lock)
        {
            successor = _successor;
            if (successor is null)
                Keep(message);
        }
        successor?.Invoke(message);
    }

    private void Keep(in ReceivedPayload message)
    {
        var services = message.Link.Services;
        if (_bytes >= services.Settings.ReplicaQueue)
        {
            var detail = $"{name}: it hasn't started, and {_bytes} bytes already wait for it";
            services.Reports.OnDropped(new(message.Peer, MessageDropReason.UnknownRecipient, detail), name);
            return;
        }
        var kept = new EarlyMessage(message.Link, message.Channel, message.Payload.ToArray());
        _kept.Enqueue(kept);
        _bytes += Overhead + kept.Payload.Length;
        if (message.Channel is ChannelKind.Ordinary or ChannelKind.Bulk)
            message.Decoder.PauseUntil(kept.Released);
    }
}

/// <summary>A message of <see cref="EarlyMessages"/>. Its recipient can prolong the pause of its lane.</summary>
internal sealed class EarlyMessage(InboundLink link, ChannelKind channel, byte[] payload) : IPausable
{
    private readonly TaskCompletionSource<Task> _pause = new();
    private Task _wanted = Task.CompletedTask;

    public InboundLink Link => link;

    public ChannelKind Channel => channel;

    public byte[] Payload => payload;

    /// <summary>Completes when the next message of the lane may be delivered.</summary>
    public Task Released => _pause.Task.Unwrap();

    public void PauseUntil(Task task) => _wanted = task;

    public void OnHandled() => _pause.SetResult(_wanted);
}
