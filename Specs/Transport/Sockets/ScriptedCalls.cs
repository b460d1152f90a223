using System.Runtime.InteropServices;
using ActorUdp.Sockets.Linux;
using static ActorUdp.Sockets.Linux.LibC;
using static ActorUdp.Sockets.Linux.SystemErrors;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>System calls with simulated errors and partial results.</summary>
internal sealed unsafe class ScriptedCalls : SystemCalls
{
    /// <summary>Error numbers for the next calls, in order. These calls do nothing else.</summary>
    public Queue<int> Errors { get; } = new();

    /// <summary>The largest number of messages per call.</summary>
    public int MaximumMessages { get; set; } = int.MaxValue;

    /// <summary>The error for batches with datagrams of at least <see cref="RefusedSegment"/> bytes.</summary>
    public int SegmentError { get; set; }

    public int RefusedSegment { get; set; } = int.MaxValue;

    /// <summary>The error of all calls of sendmmsg and recvmmsg; 0: they work.</summary>
    public int BatchError { get; set; }

    /// <summary>The number of such calls that failed.</summary>
    public int Refused { get; private set; }

    /// <summary>The results of all calls of sendmmsg and recvmmsg.</summary>
    public List<int> Counts { get; } = [];

    /// <summary>The number of calls with UDP_SEGMENT.</summary>
    public int Segmented { get; private set; }

    public override int SendMessage(SafeHandle socket, in MessageHeader message)
    {
        var control = new ControlReader(message.Control, message.ControlLength);
        while (control.TryNext(out var level, out var type, out var payload))
        {
            if (level == SolUdp && type == UdpSegment)
            {
                Segmented++;
                if (MemoryMarshal.Read<ushort>(payload) >= RefusedSegment)
                    return -SegmentError;
            }
        }
        return Errors.TryDequeue(out var error) ? -error : base.SendMessage(socket, message);
    }

    public override int SendMessages(SafeHandle socket, MultiMessageHeader* messages, uint count) =>
        BatchError != 0 ? Refuse()
        : Errors.TryDequeue(out var error) ? -error
        : Counted(base.SendMessages(socket, messages, Math.Min(count, (uint)MaximumMessages)));

    public override int ReceiveMessages(SafeHandle socket, MultiMessageHeader* messages, uint count) =>
        BatchError != 0 ? Refuse()
        : Errors.TryDequeue(out var error) ? -error
        : Counted(base.ReceiveMessages(socket, messages, Math.Min(count, (uint)MaximumMessages)));

    protected override int ErrorWithoutSocket(bool sends) => BatchError != 0 ? BatchError : base.ErrorWithoutSocket(sends);

    private int Refuse()
    {
        Refused++;
        return -BatchError;
    }

    private int Counted(int result)
    {
        if (result != -Again)
            Counts.Add(result);
        return result;
    }
}
