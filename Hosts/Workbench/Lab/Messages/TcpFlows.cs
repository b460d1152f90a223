using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench;
using ActorUdp.Workbench.Lab.Topology;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>How many bytes of each flow had arrived at a moment on the clock of <see cref="Stopwatch"/>.</summary>
internal sealed record FlowsLook(long At, long[] Bytes);

/// <summary>Flows of kernel TCP from host a to host b that send as fast as they can. They end with their two processes.</summary>
internal sealed class TcpFlows(int count, LabPlan plan, CancellationToken cancelled) : IAsyncDisposable
{
    private const int BufferSize = 64 * 1024;

    private SubjectPair? _pair = count > 0 ? new(Subject.Tcp, cancelled, plan) : null;

    /// <summary>Adds the commands for the two processes.</summary>
    public static void AddTo(ProcessCommands commands)
    {
        var streams = new TcpStreams(new() { Kind = BenchKind.Bulk, Main = Subject.Tcp, IsInLab = true });
        ConcurrentQueue<StrongBox<long>> flows = [];
        commands
            .On("flows-listen", command => BenchNode.Value($"{streams.Listen(Receive).LocalEndPoint}"))
            .On("flows-start", command =>
            {
                // All connect before one sends, because a full queue would delay a handshake by a second.
                Enumerable.Range(0, (int)command["count"]!).Select(_ => streams.Connect((string)command["address"]!)).ToList()
                    .ForEach(stream => Background.Serve(() => Send(stream)));
            })
            .On("flows-look", command => BenchNode.Value(
                new FlowsLook(Stopwatch.GetTimestamp(), [.. flows.Select(flow => Volatile.Read(ref flow.Value))])));

        void Receive(Stream stream)
        {
            var received = new StrongBox<long>();
            flows.Enqueue(received);
            for (var buffer = new byte[BufferSize]; stream.Read(buffer) is > 0 and var length;)
                Interlocked.Add(ref received.Value, length);
        }

        static void Send(Stream stream)
        {
            for (var buffer = new byte[BufferSize]; ;)
                stream.Write(buffer);
        }
    }

    public async Task StartAsync()
    {
        if (_pair is null)
            return;
        var address = await _pair.AskAsync<string>(_pair.Receiver, "flows-listen");
        await _pair.AskAsync(_pair.Sender, "flows-start", ("count", count), ("address", address));
    }

    public async Task<FlowsLook> LookAsync() =>
        _pair is null ? new(0, []) : await _pair.AskAsync<FlowsLook>(_pair.Receiver, "flows-look");

    /// <summary>Ends the flows. The receiver's kernel resets them, so unsent data is discarded.</summary>
    public async Task EndAsync()
    {
        (var pair, _pair) = (_pair, null);
        if (pair is not null)
            await pair.DisposeAsync();
    }

    public async ValueTask DisposeAsync() => await EndAsync();
}
