using System.Text.Json;
using System.Text.Json.Nodes;

namespace ActorUdp.Workbench.Soak;

/// <summary>The figures of a process at one time, as <see cref="Numbers.NumberNode"/> reports them.</summary>
/// <param name="Rss">The memory in RAM, in bytes.</param>
/// <param name="Heap">The size of the managed heap in bytes.</param>
/// <param name="Threads">The number of threads.</param>
/// <param name="Handles">The number of file descriptors.</param>
/// <param name="Outbound">Peers that the node sends to.</param>
/// <param name="Inbound">Connections of peers that send to the node.</param>
/// <param name="Endpoints">Endpoint actors: one for each connection, and the listener.</param>
/// <param name="Messages">The number of messages that the process has received.</param>
/// <param name="Bytes">The bytes of these messages.</param>
internal sealed record SoakSample(
    long Rss, long Heap, int Threads, int Handles, int Outbound, int Inbound, int Endpoints, long Messages, long Bytes)
{
    /// <summary>The columns of <see cref="ToCsv"/>. Round trips are to the nodes in their order, and empty if unknown.</summary>
    public const string Columns =
        "seconds,node,incarnation,quiet,rss,heap,threads,handles,outbound,inbound,endpoints,"
        + "messages,bytes,messages_per_second,bytes_per_second,rtt0_us,rtt1_us,rtt2_us";

    // A process that was stopped reports two samples at once when it continues. They give no rate.
    private const double ShortestInterval = 0.5;

    /// <summary>The time since the start of the soak test.</summary>
    public double Seconds { get; init; }

    /// <summary>Whether there was no fault, and the last one had ended a while ago.</summary>
    public bool IsQuiet { get; init; }

    public double MessagesPerSecond { get; init; }

    public double BytesPerSecond { get; init; }

    /// <summary>Smoothed round trips to each node in microseconds. NaN: unknown.</summary>
    public double[] Rtt { get; init; } = [];

    public static SoakSample Of(JsonObject json, double seconds, bool isQuiet, SoakSample? before, int nodes)
    {
        var sample = json.Deserialize<SoakSample>(JsonSerializerOptions.Web)!;
        double[] rtt = [.. Enumerable.Repeat(double.NaN, nodes)];
        foreach (var peer in json["peers"]?.AsArray() ?? [])
            rtt[(int)peer!["peer"]!] = (double)peer["rttMicroseconds"]! is > 0 and double known ? known : double.NaN;
        var passed = seconds - before?.Seconds is > ShortestInterval and double time ? time : double.NaN;
        return sample with
        {
            Seconds = seconds,
            IsQuiet = isQuiet,
            MessagesPerSecond = (sample.Messages - before?.Messages ?? 0) / passed,
            BytesPerSecond = (sample.Bytes - before?.Bytes ?? 0) / passed,
            Rtt = rtt,
        };
    }

    public string ToCsv(string node, int incarnation) =>
        $"{Seconds:0.000},{node},{incarnation},{(IsQuiet ? 1 : 0)},{Rss},{Heap},{Threads},{Handles},{Outbound},{Inbound},"
        + $"{Endpoints},{Messages},{Bytes},{Text(MessagesPerSecond)},{Text(BytesPerSecond)},{string.Join(',', Rtt.Select(Text))}";

    private static string Text(double value) => double.IsNaN(value) ? "" : $"{value:0.#}";
}

/// <summary>The samples of a process. If there are too many, every second one is removed.</summary>
internal sealed class SampleHistory(int node, int incarnation)
{
    private const int Maximum = 8_192;

    private readonly List<SoakSample> _samples = [];
    private int _every = 1;
    private int _count;

    public int Node { get; } = node;

    public int Incarnation { get; } = incarnation;

    public IReadOnlyList<SoakSample> Samples => _samples;

    /// <summary>The newest sample, even if it isn't kept.</summary>
    public SoakSample? Last { get; private set; }

    public void Add(SoakSample sample)
    {
        Last = sample;
        if (_count++ % _every != 0)
            return;
        if (_samples.Count == Maximum)
        {
            _every *= 2;
            var index = 0;
            _samples.RemoveAll(_ => index++ % 2 != 0);
        }
        _samples.Add(sample);
    }
}
