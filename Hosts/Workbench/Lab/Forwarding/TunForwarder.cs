using System.CommandLine;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Processes;
using ActorUdp.Protocol;
using ActorUdp.Simulation.Network;
using ActorUdp.Workbench.Lab.Topology;
using HdrHistogram;

namespace ActorUdp.Workbench.Lab.Forwarding;

/// <summary>
/// Forwards packets between two TUN devices with a delay, in both directions. It replaces netem, which some kernels don't have.
/// It has one thread, with high priority if the system allows that, and allocates no memory for packets. It ends with its stdin.
/// </summary>
internal sealed class TunForwarder
{
    /// <summary>
    /// The hidden verb that runs it. Its arguments are the delay in one direction and the jitter, in microseconds.
    /// </summary>
    public const string VerbName = "lab-forwarder";

    private const int StandardInput = 0;
    private const int ReadBatch = 32;
    private const long LongestWait = MonotonicNanos.PerSecond;

    private readonly Stack<Packet> _pool = new();
    private readonly LongHistogram _late = Latencies.NewHistogram();
    private long _largest;
    private long _refused;

    private static MonotonicNanos Now => new(Stopwatch.GetTimestamp());

    public static Command Create()
    {
        Argument<long> latency = new("LATENCY"), jitter = new("JITTER");
        var command = new Command(VerbName) { Hidden = true, Arguments = { latency, jitter } };
        command.SetAction(parsed => new TunForwarder().Run(new LinkConditions
        {
            Latency = TimeSpan.FromMicroseconds(parsed.GetValue(latency)),
            Jitter = TimeSpan.FromMicroseconds(parsed.GetValue(jitter)),
            KeepsOrder = true,
        }));
        return command;
    }

    // At the end, it reports the number of packets, and how exact the delays were.
    private void Run(LinkConditions conditions)
    {
        LinuxCalls.PollEntry[] entries =
            [new(LinuxCalls.OpenTun(LabPlan.Wan)), new(LinuxCalls.OpenTun(LabPlan.FarWan)), new(StandardInput)];
        Link<Packet> there = new(new Random()) { Conditions = conditions }, back = new(new Random()) { Conditions = conditions };
        ProcessCommands.Tell(JsonResult.Of(new { Event = "Ready" }));
        LinuxCalls.MakeTimersPrecise();
        var priority = LinuxCalls.Prioritise();
        while (entries[2].Happened == 0)
        {
            LinuxCalls.Poll(entries, Math.Min(Deliver(there, entries[1].Descriptor), Deliver(back, entries[0].Descriptor)));
            Take(entries[0], there);
            Take(entries[1], back);
        }
        var figures = new
        {
            Packets = _late.TotalCount,
            Refused = _refused,
            Largest = _largest,
            priority,
            LateP50Us = _late.NanosAt(50) / 1_000,
            LateP99Us = _late.NanosAt(99) / 1_000,
            LateMaxUs = _late.NanosAt(100) / 1_000,
        };
        ProcessCommands.Tell(JsonResult.Of(new { Event = "Forwarded", figures }));
    }

    // Returns the time until the next packet is due, in nanoseconds.
    private long Deliver(Link<Packet> link, int device)
    {
        while (link.NextArrival is { } due)
        {
            var now = Now;
            if (!link.TryReceive(now, out _, out var packet))
                return due.Value - now.Value;
            if (LinuxCalls.Write(device, packet.Bytes, packet.Length) <= 0)
                _refused++;
            _late.Record(now.Value - due.Value);
            _pool.Push(packet);
        }
        return LongestWait;
    }

    // The link gets a reference to the packet instead of the bytes, because it would copy them.
    private void Take(LinuxCalls.PollEntry device, Link<Packet> link)
    {
        for (var i = 0; device.Happened != 0 && i < ReadBatch; i++)
        {
            var packet = _pool.TryPop(out var used) ? used : new Packet();
            packet.Length = (int)LinuxCalls.Read(device.Descriptor, packet.Bytes, packet.Bytes.Length);
            if (packet.Length <= 0)
            {
                _pool.Push(packet);
                return;
            }
            _largest = Math.Max(_largest, packet.Length);
            link.Send([], packet, Now);
        }
    }

    // Packets are reused, because garbage collections would delay others. They are longer than the MTU of any device.
    private sealed class Packet
    {
        public readonly byte[] Bytes = GC.AllocateUninitializedArray<byte>(2_048, pinned: true);
        public int Length;
    }
}
