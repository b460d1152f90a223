using System.Security.Cryptography;
using ActorUdp.Consensus;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>
/// <c>store file|snapshot part|rest FOLDER</c>: one node sends the file <c>film</c> of the folder to another one. With
/// <c>part</c>, the process ends when a third is stored, and prints the stored bytes. With <c>rest</c>, it prints the bytes that
/// were sent.
/// </summary>
/// <remarks>Each release compiles this file alone, so it only uses the API of the first one.</remarks>
internal static class Storing
{
    public static async Task<int> Main(string[] args)
    {
        var isPart = args[2] == "part";
        var folder = args[3];
        var film = new FileInfo(Path.Combine(folder, "film"));
        var hash = SHA256.HashData(await File.ReadAllBytesAsync(film.FullName));

        // Slow enough that a busy machine doesn't notice the first third too late.
        var sender = Start("sender", isPart ? "actor-udp.stream-rate-limit = 4 MB" : "", hash, snapshots: "");
        var receiver = Start("receiver", "", hash, Path.Combine(folder, "snapshots"));
        receiver.Udp.ReceiveStreams(new StreamFolder(Path.Combine(folder, "inbox")));
        sender.Replicas.Add(shard: 7, replica: 2, receiver.LocalAddress);

        var third = new Mark(film.Length / 3);
        var sending = args[1] == "file" ? SendFileAsync() : SendSnapshotAsync();
        if (isPart)
            await await Task.WhenAny(sending, third.Reached);
        else
            await sending;
        Console.WriteLine(isPart ? await third.Reached : (long)sender.Udp.Counters.BytesSent);

        // As in a crash, the nodes don't shut down.
        Environment.Exit(0);
        return 0;

        async Task SendFileAsync()
        {
            var result = await sender.Udp.SendStreamAsync(receiver.LocalAddress, "film", film, new() { Progress = third });
            if (result.Status != StreamStatus.Stored)
                throw new IOException($"{result.Status}: {result.Text}");
            CheckHash(Path.Combine(folder, "inbox", "film"), hash);
        }

        async Task SendSnapshotAsync()
        {
            var snapshot = new Snapshot(Shard: 7, From: 1, To: 2, Term: 5, Index: 100);
            var result = await sender.SendSnapshotAsync(snapshot, [film], third);
            if (result.Status != SnapshotStatus.Delivered)
                throw new IOException($"{result.Status}: {result.Text}");
        }
    }

    private static ConsensusTransport Start(string name, string settings, byte[] hash, string snapshots)
    {
        var system = ActorSystem.Create(name, $"""
            akka.loglevel = OFF
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            actor-udp.hostname = 127.0.0.1
            actor-udp.port = 0
            {settings}
            """);
        return new ConsensusTransport(system, new Engine(hash), new ConsensusOptions { SnapshotFolder = snapshots });
    }

    private static void CheckHash(string path, byte[] hash)
    {
        if (!SHA256.HashData(File.ReadAllBytes(path)).AsSpan().SequenceEqual(hash))
            throw new IOException($"{path} has another hash");
    }

    private sealed class Mark(long bytes) : IProgress<long>
    {
        private readonly TaskCompletionSource<long> _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<long> Reached => _reached.Task;

        public void Report(long value)
        {
            if (value >= bytes)
                _reached.TrySetResult(value);
        }
    }

    private sealed class Engine(byte[] hash) : IConsensusHandler
    {
        public void OnMessages(in MessageBatch batch)
        {
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => true;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
        {
            CheckHash(snapshot.Files.Single(), hash);
            return ValueTask.CompletedTask;
        }
    }
}
