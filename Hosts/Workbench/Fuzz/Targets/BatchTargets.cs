using System.Net;
using System.Net.Sockets;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Settings;
using ActorUdp.Remote.Tcp;
using ActorUdp.Sockets;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;
using Akka.Remote.Transport;
using Google.Protobuf;
using static ActorUdp.Workbench.Fuzz.Engine.FuzzTrail;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>The batches of datagrams in a connection of Akka's remoting, and the first frame, which offers them.</summary>
internal static class BatchTargets
{
    private const int OwnLimit = 128_000;

    private static readonly Address _own = new("tcp", "shop", "own", 1);
    private static readonly ByteString _ownFirst = ByteString.CopyFrom(PduInternals.Associate(_own));
    private static readonly SocketAddress _source = new(AddressFamily.InterNetwork);
    private static readonly byte[] _longestBatch = new Random(1).Bytes(IDatagramSocket.MaximumBatch);

    public static FuzzTarget Batch { get; } = new("train", NewBatch, ReadBatch, AllocationBound: 256) { MaximumLength = 20_000 };

    // The memory is for the answer, which has the longest batch.
    public static FuzzTarget Offer { get; } = new("train-offer", FirstFrameForge.Next, ReadOffer, AllocationBound: 256 << 10);

    // The receiver keeps a long batch instead of copying it.
    private static byte[] NewBatch(Random random)
    {
        var length = random.Next(random.OneIn(20) ? 19_000 : 300);
        var segment = random.OneIn(4) ? (ushort)random.Edge() : 1 + (length / random.Between(1, 70));
        return BatchFrames.Of(random.Bytes(length), segment).ToByteArray();
    }

    private static void ReadBatch(byte[] input, FuzzTrail trail)
    {
        var datagrams = new Comparison(input.AsMemory(Math.Min(3, input.Length)));

        BatchFrames.Read(input, datagrams, _source);

        trail.Count(datagrams.Count > 0 ? "Read" : "Refused");
        trail.See(1, Magnitude(datagrams.Count), Magnitude(input.Length));
        Must.BeAtMost(datagrams.Count, IDatagramSocket.MaximumBatchSegments, "a batch has a limited number of datagrams");
        Must.Hold(datagrams.Count == 0 || datagrams.IsComplete, "a batch arrives whole, or not at all");
    }

    private static void ReadOffer(byte[] input, FuzzTrail trail)
    {
        var first = UnsafeByteOperations.UnsafeWrap(input);
        var network = new Network();
        var akka = new Listener();
        var node = new Node();
        var connection = new BatchConnection(network, node, OwnLimit, dialed: null);
        connection.ReadHandlerSource.SetResult(akka);
        connection.Notify(new InboundPayload(first));
        Must.Hold(first.Equals(akka.Payload), "Akka gets the first frame unchanged");
        connection.Write(_ownFirst);
        connection.Notify(new InboundPayload(BatchFrames.Of([1], segment: 1)));

        var claimed = PduInternals.NodeIn(first);
        var isAccepted = BatchFrames.OfferIn(network.Frames[0]) is not null;
        trail.Count(isAccepted ? "Accepted" : claimed is not null ? "NoOffer" : "NoNode");
        Must.Hold(claimed?.Address.Host.Any(char.IsControl) != true, "a claimed host is one line");
        Must.Equal(isAccepted, node.Routed is not null, "batches are only read after an accepted offer");
        Must.Hold(node.Routed is null || AkkaAddresses.TryToPeer(node.Routed, out _), "batches have a source with host and port");
        if (isAccepted)
            CheckBatches(connection, network, BatchFrames.OfferIn(first), trail);
    }

    private static void CheckBatches(BatchConnection connection, Network network, ulong? offered, FuzzTrail trail)
    {
        Must.Hold(offered is not null, "a listener only answers an offer");
        network.Frames.Clear();
        connection.TryWrite(_longestBatch, segment: 1_400);

        // Akka allows no smaller limit.
        var limit = (long)Math.Clamp(offered.Value, TcpSettings.SmallestFrameLimit, int.MaxValue);
        var datagrams = new Comparison(_longestBatch);
        trail.See(1, network.Frames.Count, Magnitude(limit));
        foreach (var frame in network.Frames)
        {
            Must.BeAtMost(ClassicFrames.HeadSize + frame.Length, limit, "no frame exceeds the limit that the peer has offered");
            BatchFrames.Read(frame.Memory, datagrams, _source);
        }
        Must.Hold(datagrams.IsComplete, "a batch arrives whole, whatever the peer has offered");
    }

    /// <summary>Compares the datagrams with the bytes that they must have together.</summary>
    private sealed class Comparison(ReadOnlyMemory<byte> expected) : IDatagramHandler
    {
        private int _length;

        public int Count { get; private set; }

        public bool IsComplete { get; private set; }

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory)
        {
            Must.Hold(!datagram.IsEmpty && expected.Span[_length..].StartsWith(datagram), "datagrams arrive unchanged");
            if (memory is not null)
                Must.Hold(memory.Memory.AsSpan(memory.OffsetOf(datagram)).StartsWith(datagram), "a datagram is in its buffer");
            _length += datagram.Length;
            Count++;
        }

        public void OnBatchEnd() => IsComplete = _length == expected.Length;

        public void OnNetworkError(SocketError error) => Must.Hold(false, "a batch causes no error of the network");

        public void OnStopped(Exception cause) => Must.Hold(false, "a batch doesn't stop the socket");
    }

    private sealed class Network() : AssociationHandle(_own, _own)
    {
        public List<ByteString> Frames { get; } = [];

        public override bool Write(ByteString payload)
        {
            Frames.Add(payload);
            return true;
        }

        [Obsolete("Only for Akka.")]
        public override void Disassociate() => Must.Hold(false, "only Akka ends a connection");
    }

    private sealed class Node : IBatchSocket
    {
        public BatchConnections Connections { get; } = new() { AreOffered = true };

        /// <summary>Whose batch has arrived.</summary>
        public Address? Routed { get; private set; }

        public (IDatagramHandler Router, ActorAddress Source)? TryRoute(Address node, IBatchConnection connection)
        {
            Routed = node;
            return null;
        }
    }

    private sealed class Listener : IHandleEventListener
    {
        public ByteString? Payload { get; private set; }

        public void Notify(IHandleEvent ev) => Payload = ((InboundPayload)ev).Payload;
    }
}
