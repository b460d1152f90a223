using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text;
using ErrorEventArgs = Newtonsoft.Json.Serialization.ErrorEventArgs;

namespace ActorUdp.Json;

/// <summary>
/// Keeps Newtonsoft's recursion inside the stack. Its writer has no limit, and the application can remove that of its reader.
/// Thread-safe.
/// </summary>
internal static class JsonDepth
{
    // The highest MaxDepth for a message between nodes. No more objects fit into a frame of DotNetty.
    private const int Maximum = 3_000;

    // The receiver may have a higher MaxDepth than the sender.
    private const int LeastWritten = 1_000;

    // Any thread's stack has room for a failure at this depth (see DeepStack).
    private const int Shallow = 32;

    private const int BufferedCharacters = 256;
    private const string Levels = "levels, the limit for JSON";

    // Like Akka's serializer, it replaces half a surrogate pair, and doesn't throw.
    private static readonly UTF8Encoding _utf8 = new(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Writes a value with the bytes of Akka's serializer.</summary>
    /// <param name="settings">Its settings.</param>
    /// <param name="serializer">A new serializer with these settings.</param>
    /// <param name="value">The value.</param>
    /// <param name="maximumSize"><c>actor-udp.maximum-message-size</c>; the highest number if it isn't for a node.</param>
    public static byte[] Write(JsonSerializerSettings settings, JsonSerializer serializer, object? value, int maximumSize)
    {
        if (serializer.ReferenceLoopHandling == ReferenceLoopHandling.Error)
            serializer.EqualityComparer ??= Loops.Instance;

        // A StringBuilder would need twice the memory, and would fill the heap with small pieces until other threads fail.
        var text = new MemoryStream();
        var highest = maximumSize == int.MaxValue ? int.MaxValue : Maximum;
        var maximumDepth = Math.Clamp(serializer.MaxDepth ?? settings.MaxDepth ?? highest, LeastWritten, highest);
        using var writer = new Writer(text, maximumDepth, maximumSize);
        serializer.Formatting = Formatting.None;
        serializer.Error += writer.OnError;
        serializer.Serialize(writer, value);
        writer.Failure?.Throw();
        writer.Close();
        return text.ToArray();
    }

    /// <summary>Whether Newtonsoft needs a <see cref="DeepStack"/> to read a text. Accepts any bytes.</summary>
    /// <exception cref="MessageLimitException">No setting allows so many levels in a message.</exception>
    public static bool IsDeep(ReadOnlySpan<byte> json)
    {
        if (json.Count((byte)'{') + json.Count((byte)'[') + json.Count((byte)'(') <= Shallow)
            return false;
        var depth = 0;
        var deepest = 0;
        while (json.IndexOfAny("{[(}])\"'/"u8) is >= 0 and var next)
        {
            var mark = json[next];
            json = json[(next + 1)..];
            if (mark is (byte)'{' or (byte)'[' or (byte)'(')
                deepest = Math.Max(deepest, ++depth);
            else if (mark is (byte)'}' or (byte)']' or (byte)')')
                depth--;
            else
                json = mark == '/' ? SkipComment(json) : SkipText(json, quote: mark);
        }

        // What the application has stored has no such limit.
        if (deepest > Maximum && DeepStack.Context is not null)
            throw new MessageLimitException(Maximum, Levels);
        return deepest > Shallow;
    }

    private static ReadOnlySpan<byte> SkipText(ReadOnlySpan<byte> json, byte quote)
    {
        while (json.IndexOfAny(quote, (byte)'\\') is >= 0 and var next)
        {
            if (json[next] == quote)
                return json[(next + 1)..];
            json = json[Math.Min(next + 2, json.Length)..];
        }
        return [];
    }

    private static ReadOnlySpan<byte> SkipComment(ReadOnlySpan<byte> json)
    {
        if (json is [(byte)'*', .. var block])
            return block.IndexOf("*/"u8) is >= 0 and var end ? block[(end + 2)..] : [];
        return json.IndexOfAny("\r\n"u8) is >= 0 and var line ? json[line..] : [];
    }

    /// <summary>
    /// Newtonsoft compares each object with those around it. The <c>Equals</c> of a record would follow a whole chain, or a cycle
    /// without an end. A record is never equal to a part of itself, so its reference is enough.
    /// </summary>
    private sealed class Loops : IEqualityComparer
    {
        public static readonly Loops Instance = new();

        private readonly ConcurrentDictionary<Type, bool> _comparesChains = new();

        public new bool Equals(object? x, object? y)
        {
            var type = x?.GetType();
            var isChain = type is not null && type == y?.GetType() && _comparesChains.GetOrAdd(type, TrivialCode.ComparesChains);

            // The outer object is y. Without a comparer, Newtonsoft asks that one, and the other way may give another answer.
            return isChain ? ReferenceEquals(x, y) : object.Equals(y, x);
        }

        public int GetHashCode(object obj) => 0;
    }

    private sealed class Writer(MemoryStream text, int maximumDepth, int maximumSize)
        : JsonTextWriter(new StreamWriter(text, _utf8, BufferedCharacters))
    {
        private bool _hasCaught;

        /// <summary>Why the value can't be written. From then on, no object or array begins.</summary>
        public ExceptionDispatchInfo? Failure { get; private set; }

        public override void WriteStartObject()
        {
            Check();
            base.WriteStartObject();
        }

        public override void WriteStartArray()
        {
            Check();
            base.WriteStartArray();
        }

        /// <summary>
        /// Newtonsoft throws an exception again at each level. Ending every second one unwinds the stack in between.
        /// </summary>
        public void OnError(object? sender, ErrorEventArgs error)
        {
            if (error.ErrorContext.Handled || (Failure is null && Top <= Shallow))
                return;
            Failure ??= ExceptionDispatchInfo.Capture(error.ErrorContext.Error);
            _hasCaught = !_hasCaught;
            error.ErrorContext.Handled = _hasCaught;
        }

        private void Check()
        {
            if (Failure is null && FindExcess() is { } excess)
                Failure = ExceptionDispatchInfo.Capture(excess);
            Failure?.Throw();
        }

        private MessageLimitException? FindExcess()
        {
            if (SizeLimit.IsReached(text, maximumSize))
                return SizeLimit.TooLarge(maximumSize);
            if (Top >= maximumDepth)
                return new(maximumDepth, Levels);
            var fits = Top < Shallow || RuntimeHelpers.TryEnsureSufficientExecutionStack();
            return fits ? null : new(Top, "levels of JSON, for which this thread's stack is too small");
        }
    }
}
