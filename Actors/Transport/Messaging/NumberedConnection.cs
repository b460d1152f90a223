using ActorUdp.Protocol;

namespace ActorUdp.Messaging;

/// <summary>
/// An outbound connection and the numbers assigned on its channels. A message that uses numbers is valid only for the epoch in
/// which they were assigned, and is never sent on another connection. Thread-safe.
/// </summary>
/// <param name="connection">The connection.</param>
/// <param name="channels">The number of reliable channels.</param>
internal sealed class NumberedConnection(OutboundConnection connection, int channels)
{
    private readonly ChannelNumbers?[] _byChannel = new ChannelNumbers?[channels];

    public OutboundConnection Connection => connection;

    /// <summary>The numbers of a channel; null if the connection isn't established.</summary>
    public ChannelNumbers? NumbersOf(int channel)
    {
        var epoch = connection.Epoch;
        if (epoch == 0)
            return null;
        var known = Volatile.Read(ref _byChannel[channel]);
        return known?.Epoch == epoch ? known : Renew(channel);
    }

    /// <summary>The numbers of a channel on the last connection that used any.</summary>
    public ChannelNumbers? LastOf(int channel) => Volatile.Read(ref _byChannel[channel]);

    private ChannelNumbers? Renew(int channel)
    {
        lock (_byChannel)
        {
            // Read the epoch under the lock. Epochs never repeat, so a slow thread can't replace the numbers of a later epoch.
            var epoch = connection.Epoch;
            var known = _byChannel[channel];
            if (epoch != 0 && known?.Epoch != epoch)
                Volatile.Write(ref _byChannel[channel], known = new ChannelNumbers(epoch, channel));
            return epoch == 0 ? null : known;
        }
    }
}

/// <summary>The numbers of one channel of one connection.</summary>
/// <param name="epoch">The connection's epoch.</param>
/// <param name="channel">The channel.</param>
internal sealed class ChannelNumbers(ulong epoch, int channel)
{
    public ulong Epoch => epoch;

    public NumberTable Headings { get; } = new(channel);

    public NumberTable Senders { get; } = new(channel);
}
