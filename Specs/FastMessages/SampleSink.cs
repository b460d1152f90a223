using System.Globalization;
using ActorUdp.Specs.FastMessages.Samples;
using Akka.Serialization;

namespace ActorUdp.Specs.FastMessages;

/// <summary>How a sample has arrived.</summary>
/// <param name="Sample">Its position in the catalogue.</param>
/// <param name="Round">How often it had been sent before.</param>
/// <param name="HasArrived">Whether any message has arrived.</param>
/// <param name="FromSent">How it differs from the message that was sent; empty if it doesn't.</param>
/// <param name="FromDotNetty">How it differs from what DotNetty delivers; null if DotNetty can't deliver it.</param>
internal sealed record Arrival(int Sample, int Round, bool HasArrived, string FromSent, string? FromDotNetty);

/// <summary>Compares the messages of a <see cref="SampleSource"/> with the catalogue.</summary>
internal sealed class SampleSink : UntypedActor
{
    public const string Name = "sink";

    /// <summary>Announces the next sample. Its number and that of the round follow.</summary>
    public const string Next = "next sample:";

    /// <summary>Asks for a report.</summary>
    public const string End = "end of samples";

    private readonly Action<Arrival[]> _report;
    private readonly NewtonSoftJsonSerializer _json;
    private readonly List<Arrival> _arrivals = [];
    private readonly Dictionary<int, object> _byDotNetty = [];
    private IReadOnlyList<Sample> _samples = [];
    private (int Sample, int Round)? _next;

    /// <param name="report">Gets all arrivals since the last report.</param>
    public SampleSink(Action<Arrival[]> report)
    {
        _report = report;
        _json = SampleSource.DotNettySerializer(Context.System);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case string text when text.StartsWith(Next, StringComparison.Ordinal):
                Close();
                int[] numbers =
                    [.. text[Next.Length..].Split(',').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
                _next = (numbers[0], numbers[1]);
                break;
            case End:
                Close();
                _report([.. _arrivals]);
                _arrivals.Clear();
                Sender.Tell(End);
                break;
            case byte[] bytes when _next is null:
                _samples = _samples is [] ? Catalogue.Create(Sender) : _samples;
                ReadAsDotNetty(BitConverter.ToInt32(bytes), bytes[sizeof(int)..]);
                break;
            default:
                (var sample, var round) = _next ?? throw new InvalidOperationException($"{message} wasn't announced");
                _next = null;
                _arrivals.Add(new Arrival(
                    sample,
                    round,
                    HasArrived: true,
                    Compare(_samples[sample].Message, message),
                    _byDotNetty.TryGetValue(sample, out var other) ? Compare(other, message) : null));
                break;
        }
    }

    private static string Compare(object sent, object received)
    {
        try
        {
            return Comparison.Differences((sent as IPartlyPrivate)?.WithoutPrivateState() ?? sent, received);
        }
        catch (Exception e)
        {
            return $"can't be compared: {e}";
        }
    }

    /// <summary>Notes that the last announced sample hasn't arrived.</summary>
    private void Close()
    {
        if (_next is var (sample, round))
            _arrivals.Add(new Arrival(sample, round, HasArrived: false, "", _byDotNetty.ContainsKey(sample) ? "" : null));
        _next = null;
    }

    private void ReadAsDotNetty(int sample, byte[] bytes)
    {
        try
        {
            if (bytes.Length > 0)
                _byDotNetty[sample] = _json.FromBinary(bytes, null!);
        }
        catch (Exception)
        {
            // DotNetty would lose the message.
        }
    }
}
