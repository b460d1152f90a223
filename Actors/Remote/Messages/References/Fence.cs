namespace ActorUdp.Remote.Messages;

/// <summary>
/// The question with which a shard region finds out that another one has its earlier messages. It is an <c>Identify</c>, so any
/// node answers. Only the node that asks reads the number and the shard in its ID.
/// </summary>
internal static class Fence
{
    private const string Prefix = "actor-udp-hand-off ";

    /// <param name="number">Identifies the answer.</param>
    /// <param name="shard">The shard whose messages it follows; null: all shards.</param>
    public static Identify Question(long number, string? shard) =>
        new(shard is null ? $"{Prefix}{number}" : $"{Prefix}{number} {shard}");

    /// <returns>Null if the question is for all shards, or isn't a fence.</returns>
    public static string? ShardOf(Identify question) => WordsOf(question.MessageId) is [_, var shard] ? shard : null;

    /// <returns>Null if the message isn't the answer to a fence.</returns>
    public static long? NumberOf(object message) =>
        message is ActorIdentity answer && WordsOf(answer.MessageId) is [var word, ..] && long.TryParse(word, out var number)
            ? number
            : null;

    private static string[] WordsOf(object? id) =>
        id is string text && text.StartsWith(Prefix, StringComparison.Ordinal) ? text[Prefix.Length..].Split(' ', 2) : [];
}
