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

    /// <inheritdoc cref="MessageDecoder.IsExhausted"/>
    public bool IsExhausted => channels.IsExhausted;

    /// <inheritdoc cref="MessageDecoder.IsPostponed"/>
    public bool IsPostponed => channels.IsPostponed;

    /// <summary>A turn begins. Passes on what the last one has left, also before a restart.</summary>
    public void BeginTurn()
    {
        channels.BeginTurn();
        PassOn();
    }

    /// <summary>Passes on the messages that are complete, as far as this turn may.</summary>
    public void PassOn()
    {
        while (!channels.IsExhausted && link.Connection.PollMessage(out var message))
        {
            if (remoting is not null && IsOfAkka(message))
                PassToAkka(message);
            else
                channels.Decode(message);
        }
        channels.CountDelivered();
    }

    /// <summary>Passes on also what waits because the application is slow. The peer has an acknowledgement for it.</summary>
    public void PassOnAll()
    {
        link.Connection.IsPaused = null;
        do
        {
            BeginTurn();
        }
        while (channels.IsExhausted);
    }

    /// <inheritdoc cref="IAkkaReceiver.OnBatchEnd"/>
    public void OnBatchEnd() => _akka?.OnBatchEnd();

    /// <inheritdoc cref="IAkkaReceiver.OnEnded"/>
    public void OnEnded() => _akka?.OnEnded();

    /// <inheritdoc cref="IAkkaReceivers.OnFarewell"/>
    public void OnFarewell() => remoting?.OnFarewell(link.Peer);

    private static bool IsOfAkka(in InboundMessage message) =>
        message.Head.Length > 0 || message.Payload.Span is [>= IRemoting.FirstByte, ..];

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
        StreamThreads.OnMessages();
    }
}
