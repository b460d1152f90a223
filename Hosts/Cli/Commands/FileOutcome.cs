using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;

namespace ActorUdp.Cli.Commands;

/// <summary>The result of sending a file.</summary>
/// <param name="Name">The name of the file at the node.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Status">The status for programs. It is Confirmed if the node has stored the file.</param>
/// <param name="Result">The details of the transfer. Null if there are none.</param>
/// <param name="Text">The problem. Null if there is none.</param>
internal sealed record FileOutcome(string Name, long Size, string Status, StreamResult? Result, string? Text)
{
    public const string Confirmed = "Confirmed";
    public const string Interrupted = "Interrupted";
    public const string GivenUp = "GivenUp";
    public const string SourceFailed = "SourceFailed";

    public static FileOutcome Of(string name, long size, StreamResult result) => new(
        name,
        size,
        result.Status switch
        {
            StreamStatus.Stored => Confirmed,
            StreamStatus.Unreachable => GivenUp,
            StreamStatus.ContentFailed => SourceFailed,
            _ => result.Status.ToString(),
        },
        result,
        result.Text.Length > 0 ? Human.Clean(result.Text) : null);

    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["name"] = Name,
            ["bytes"] = Size,
            ["confirmedBytes"] = Result?.StoredBytes ?? 0,
            ["status"] = Status,
        };
        if (Result?.Refusal is { } refusal)
            json["reason"] = refusal.ToString();
        if (Text is not null)
            json["text"] = Text;
        if (Result is not null)
        {
            json["sha256"] = Convert.ToHexStringLower(Result.Sha256.Span);
            json["attempts"] = Result.Attempts;
            json["sentBytes"] = Result.SentBytes;
            json["seconds"] = Math.Round(Result.Time.TotalSeconds, 6);
            json["bytesPerSecond"] = Math.Round(Human.PerSecond(Result.StoredBytes, Result.Time));
        }
        return json;
    }
}
