using System.Buffers.Binary;

namespace ActorUdp.Specs.Transport.Example;

public static class BatchesExample
{
    public static async Task<(SendBatchResult Sent, long Total)> Run(
        UdpTransport server, UdpTransport client, PeerAddress address)
    {
        // <example-batches>
        // At the receiving node: the messages that have arrived together.
        long total = 0;
        server.Register("measurements", batch =>
        {
            foreach (var message in batch)
                total += BinaryPrimitives.ReadInt32LittleEndian(message.Payload);
        });

        // At the sending node: three messages of four bytes, here from one buffer.
        var measurements = client.Open(address, ChannelKind.Ordinary, "measurements");
        byte[] buffer = [20, 0, 0, 0, 21, 0, 0, 0, 19, 0, 0, 0];
        ReadOnlyMemory<byte>[] messages = [buffer.AsMemory(0, 4), buffer.AsMemory(4, 4), buffer.AsMemory(8, 4)];
        var sent = measurements.TrySendBatch(messages);
        if (sent.Result != SendResult.Accepted)
            Console.WriteLine($"Only {sent.Accepted} of {messages.Length} messages are queued: {sent.Result}");

        // </example-batches>
        await client.FlushAsync(address, TimeSpan.FromSeconds(30));
        return (sent, total);
    }
}
