using System.Buffers.Binary;
using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using ActorUdp.Cli.Console;
using ActorUdp.Harness;
using ActorUdp.Simulation.Scoring;
using ActorUdp.Workbench.Lab.Forwarding;

namespace ActorUdp.Workbench.Lab.TcpModel;

/// <summary>
/// Leads connections of the kernel's TCP through a <see cref="SharedPath"/> of the simulator, in real time. It needs a network
/// namespace of its own. A packet returns to its TUN device with swapped addresses, so both ends are in this process.
/// </summary>
internal sealed class KernelPath
{
    /// <summary>The hidden verb that runs the <see cref="DrawnPath"/> of a seed, and prints its <see cref="Shares"/>.</summary>
    public const string VerbName = "lab-kernel-path";

    private const string Device = "path0";
    private const string Near = "198.18.0.1";
    private const string Far = "198.18.0.2";
    private const int FirstPort = 2_000;
    private const int IpAndUdp = Packet.FullSize - Packet.Largest;
    private const double SegmentPayload = 1_448;

    private readonly SharedPath _path;
    private readonly int _device = LinuxCalls.OpenTun(Device);
    private readonly long _offset;

    private KernelPath(SharedPath path)
    {
        _path = path;
        NetworkNamespaces.Ip($"address add {Near}/32 dev {Device}").Run();
        NetworkNamespaces.Ip($"link set dev {Device} txqueuelen 20000 up").Run();
        NetworkNamespaces.Ip($"route add {Far} dev {Device} congctl cubic").Run();
        _offset = Stopwatch.GetTimestamp() - path.Now;
    }

    private long Now => Stopwatch.GetTimestamp() - _offset;

    public static Command Create()
    {
        Argument<int> seed = new("SEED");
        var command = new Command(VerbName) { Hidden = true, Arguments = { seed } };
        command.SetAction(parsed =>
        {
            var trial = new Trial(null, parsed.GetValue(seed));
            var drawn = new DrawnPath(trial);
            var kernel = new KernelPath(trial.Path);
            LinuxCalls.MakeTimersPrecise();
            LinuxCalls.Prioritise();
            Output.Line(JsonSerializer.Serialize(drawn.Play(kernel.AddFlow, kernel.AddFlow, kernel.Run)));
        });
        return command;
    }

    private void AddFlow()
    {
        var port = FirstPort + _path.Flows.Count;
        var flow = new RealFlow(this);
        _path.Flows.Add(flow);
        var listener = new TcpListener(IPAddress.Parse(Near), port);
        listener.Start();
        new Thread(() => Receive(listener, flow)) { IsBackground = true }.Start();
        new Thread(() => Send(port)) { IsBackground = true }.Start();
    }

    private static void Send(int port)
    {
        using var client = new TcpClient(Far, port);
        for (var buffer = new byte[Sender.Large]; ;)
            client.Client.Send(buffer);
    }

    private static void Receive(TcpListener listener, RealFlow flow)
    {
        using var socket = listener.AcceptSocket();
        for (var buffer = new byte[Sender.Large]; ;)
            flow.OnRead(socket.Receive(buffer));
    }

    private void Run(double seconds)
    {
        LinuxCalls.PollEntry[] entries = [new(_device)];
        var end = _path.Now + SharedPath.Ms(1_000 * seconds);
        while (_path.Now < end)
        {
            LinuxCalls.Poll(entries, Math.Max(0, Math.Min(end, _path.Clock.NextDue) - Now));
            _path.Clock.Run(TimeSpan.FromTicks((Now - _path.Now) / TimeSpan.NanosecondsPerTick));
            if (entries[0].Happened != 0)
                Take();
        }
        _path.Flows.ForEach(flow => ((RealFlow)flow).Count());
    }

    private void Take()
    {
        var packet = _path.Rent(null!);
        var bytes = packet.Bytes;
        packet.Length = (int)LinuxCalls.Read(_device, bytes, bytes.Length) - IpAndUdp;
        var isTcpOverIPv4 = packet.Length > 0 && bytes[0] == 0x45 && bytes[9] == (byte)ProtocolType.Tcp;
        if (!isTcpOverIPv4)
            return;

        // The checksums stay right, because they are sums.
        bytes.AsSpan(12, 8).Reverse();
        bytes.AsSpan(12, 4).Reverse();
        bytes.AsSpan(16, 4).Reverse();
        var source = BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(20));
        var destination = BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(22));
        packet.Flow = _path.Flows[Math.Min(source, destination) - FirstPort];
        if (source < destination)
            _path.Answer(packet);
        else
            _path.Send(packet);
    }

    private sealed class RealFlow(KernelPath kernel) : Flow
    {
        private long _read;

        public void OnRead(int bytes) => Interlocked.Add(ref _read, bytes);

        public void Count() => Delivered += Interlocked.Exchange(ref _read, 0) * Packet.FullSize / SegmentPayload;

        public override void OnPacket(Packet packet)
        {
            _ = LinuxCalls.Write(kernel._device, packet.Bytes, packet.Size);
            kernel._path.Free(packet);
        }
    }
}
