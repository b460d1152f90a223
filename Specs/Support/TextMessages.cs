using System.Text;

namespace ActorUdp.Specs;

/// <summary>Text messages over channels.</summary>
public static class TextMessages
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    public static string Text(this PeerMessage message) => Encoding.UTF8.GetString(message.Payload);

    public static SendResult TrySend(this PeerChannel channel, string text) => channel.TrySend(Encoding.UTF8.GetBytes(text));

    /// <summary>Registers a recipient that returns each message to its sender.</summary>
    public static void RegisterEcho(this UdpTransport udp, string name = "echo") =>
        udp.Register(name, (in ReceivedPayload message) => message.ReplyTo?.TrySend(message.Payload));

    /// <summary>Sends a text and waits for the reply.</summary>
    public static async Task<string> Ask(
        this UdpTransport udp, PeerAddress peer, string recipient, string text, TimeSpan? timeLimit = null)
    {
        var name = Guid.NewGuid().ToString();
        var reply = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        udp.Register(name, (in ReceivedPayload message) => reply.TrySetResult(Encoding.UTF8.GetString(message.Payload)));
        udp.Open(peer, ChannelKind.Ordinary, recipient, name).TrySend(text);
        try
        {
            return await reply.Task.WaitAsync(timeLimit ?? _timeLimit);
        }
        finally
        {
            udp.Unregister(name);
        }
    }
}
