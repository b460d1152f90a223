using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Streams;

namespace ActorUdp.Endpoints;

/// <summary>
/// Takes the complete messages of an inbound connection, and passes each to Akka's remoting or to the recipient of its channel.
/// Owned by the receiver actor, and kept when that restarts.
/// </summary>
/// <param name="link">The connection.</param>
/// <param name="channels">Delivers the messages of channels.</param>
/// <param name="remoting">Null without Akka's remoting.</param>
internal sealed class InboundMessages(InboundLink link, MessageDecoder channels, IAkkaReceivers? remoting)
{
    // Null until the first of Akka's messages.
    private IAkkaReceiver? _akka;

    // The message that an exception has kept from being taken. Until it is, no other is polled, so that it remains valid.
    private InboundMessage? _untaken;

    /// <inheritdoc cref="MessageDecoder.IsExhausted"/>
    public bool IsExhausted => channels.IsExhausted;

    /// <inheritdoc cref="MessageDecoder.IsPostponed"/>
    public bool IsPostponed => channels.IsPostponed;

    /// <inheritdoc cref="IAkkaReceiver.IsIdle"/>
    public bool IsIdle => _akka?.IsIdle != false;

    /// <summary>A turn begins. Passes on what the last one has left, also before a restart.</summary>
    public void BeginTurn()
    {
        if (remoting is not null && !link.IsWebSocket)
            link.Connection.Separate ??= SeparateFirst;
        if ((channels.BeginTurn() ?? _untaken) is { } again)
        {
            _untaken = null;
            PassOn(again);
        }
        PassOn();
    }

    /// <summary>Passes on the messages that are complete, as far as this turn may.</summary>
    public void PassOn()
    {
        while (!channels.IsExhausted && link.Connection.PollMessage(out var message))
            PassOn(message);
        channels.CountDelivered();
    }

    /// <summary>Passes on also what waits for the application or for memory. The peer has an acknowledgement for it.</summary>
    public void PassOnAll()
    {
        StopWaiting();
        do
        {
            BeginTurn();
        }
        while (channels.IsExhausted);
    }

    /// <summary>The receiver gives up. Reports the complete messages, because the peer has an acknowledgement for them.</summary>
    public void Abandon()
    {
        StopWaiting();
        var lost = _untaken is not null || channels.IsPostponed ? 1 : 0;
        var isExact = true;
        try
        {
            while (link.Connection.PollMessage(out _))
                lost++;
        }
        catch (Exception)
        {
            // The failure that has ended the receiver lasts.
            isExact = false;
        }
        if (lost == 0 && isExact)
            return;
        var detail = isExact ? $"messages: {lost}" : $"messages: {lost} or more";
        link.Services.Reports.OnDropped(new(link.Peer, MessageDropReason.ReceiverFailed, detail));
    }

    /// <inheritdoc cref="MessageDecoder.EndPauses"/>
    public void EndPauses() => channels.EndPauses();

    /// <inheritdoc cref="IAkkaReceiver.OnBatchEnd"/>
    public void OnBatchEnd() => _akka?.OnBatchEnd();

    /// <inheritdoc cref="IAkkaReceiver.OnTurn"/>
    public long OnTurn(MonotonicNanos now) => _akka?.OnTurn(now) ?? Deadline.Never;

    /// <inheritdoc cref="IAkkaReceiver.OnEnded"/>
    public void OnEnded() => _akka?.OnEnded();

    /// <inheritdoc cref="IAkkaReceivers.OnDialerShutdown"/>
    public void OnDialerShutdown() => remoting?.OnDialerShutdown(link.Peer);

    private static bool IsOfAkka(in InboundMessage message) =>
        message.Head.Length > 0 || message.Payload.Span is [>= IRemoting.FirstByte, ..];

    private void StopWaiting()
    {
        link.Connection.IsPaused = null;
        channels.EndPauses();
        link.Connection.Memory.Close();
    }

    // The first of Akka's messages may be a large one. Without a separator, it would be copied twice.
    private Separation SeparateFirst(int lane, ReadOnlySpan<byte> beginning)
    {
        if (_akka is not null || beginning[0] < IRemoting.FirstByte)
            return default;
        _akka = remoting!.Open(link);
        return link.Connection.Separate!(lane, beginning);
    }

    private void PassOn(in InboundMessage message)
    {
        var isOfAkka = remoting is not null && IsOfAkka(message);
        var handled = channels.Handled;
        try
        {
            if (isOfAkka)
                PassToAkka(message);
            else
                channels.Decode(message);
        }
        catch (Exception) when (channels.Handled == handled)
        {
            _untaken = message;
            throw;
        }
        if (!isOfAkka)
            return;
        if (message.Lane >= 0)
            _akka?.TakeFollowing(message.Lane);
        StreamThreads.OnMessages();
    }

    private void PassToAkka(in InboundMessage message)
    {
        if (link.IsWebSocket)
        {
            link.Services.Reports.OnDropped(new(link.Peer, MessageDropReason.UnknownRecipient, "an actor, over a WebSocket"));
        }
        else
        {
            _akka ??= remoting!.Open(link);
            _akka.OnMessage(message);
        }
    }
}
