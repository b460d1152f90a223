using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Lines;

/// <summary>The reason why a stream of lines ended early.</summary>
internal enum LineFailure
{
    /// <summary>The node has restarted, so it doesn't know the stream.</summary>
    PeerRestarted,

    /// <summary>The connection and some messages were lost.</summary>
    MessagesUndelivered,

    /// <summary>The node closed the connection.</summary>
    PeerClosed,

    /// <summary>The node didn't answer within the give-up timeout.</summary>
    GaveUp,

    /// <summary>The node doesn't print these lines.</summary>
    Refused,

    /// <summary>The node rejects the connection.</summary>
    Rejected,

    /// <summary>A line is longer than the maximum size of a message.</summary>
    LineTooLong,

    /// <summary>The input can't be read.</summary>
    InputFailed,

    /// <summary>The user has interrupted the command.</summary>
    Interrupted,

    /// <summary>The node hasn't confirmed all lines within the <c>--timeout</c>.</summary>
    TimedOut,
}

/// <summary>The result of sending lines.</summary>
/// <param name="Read">The number of lines that were read from the input.</param>
/// <param name="Confirmed">The number of lines that the node has printed and flushed.</param>
/// <param name="ConfirmedBytes">The bytes of the confirmed lines, without line feeds.</param>
/// <param name="Failure">The failure. Null if all lines were confirmed.</param>
/// <param name="Text">A description of the failure.</param>
/// <param name="Time">The time from the start to the end.</param>
internal sealed record LineReport(
    ulong Read, ulong Confirmed, long ConfirmedBytes, LineFailure? Failure, string? Text, TimeSpan Time)
{
    /// <summary>The number of lines that may not have been printed.</summary>
    public ulong Unconfirmed => Read - Confirmed;

    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["status"] = Failure is null ? "Confirmed" : "Failed",
            ["lines"] = Read,
            ["confirmedLines"] = Confirmed,
            ["unconfirmedLines"] = Unconfirmed,
            ["confirmedBytes"] = ConfirmedBytes,
        };
        if (Unconfirmed > 0)
            json["firstUnconfirmedLine"] = Confirmed + 1;
        if (Failure is { } failure)
            json["reason"] = failure.ToString();
        if (Text is not null)
            json["text"] = Text;
        json["seconds"] = Math.Round(Time.TotalSeconds, 6);
        json["bytesPerSecond"] = Math.Round(Human.PerSecond(ConfirmedBytes, Time));
        return json;
    }
}
