using System.Collections.Immutable;
using System.Globalization;
using System.Linq.Expressions;
using System.Runtime.InteropServices;

namespace ActorUdp.Json;

/// <summary>The compiled code for the items of a collection.</summary>
internal sealed class ItemCode<T>
{
    public ItemCode(JsonFormats formats)
    {
        var output = Expression.Parameter(typeof(JsonOutput));
        var input = Expression.Parameter(typeof(JsonInput));
        var item = Expression.Parameter(typeof(T));
        Write = Expression.Lambda<Action<JsonOutput, T>>(JsonCode.Write(formats, output, item), output, item).Compile();
        Read = Expression.Lambda<Func<JsonInput, T>>(JsonCode.Read(formats, input, typeof(T)), input).Compile();
    }

    public Action<JsonOutput, T> Write { get; }

    public Func<JsonInput, T> Read { get; }
}

/// <summary>An array, or another collection without keys. It has no number.</summary>
internal sealed class ItemsFormat<T>(JsonFormats formats, Type type, byte[] name) : JsonFormat(type, name, typeof(T))
{
    // An object with the type, and the list.
    private const int Levels = 2;

    private readonly ItemCode<T> _items = new(formats);
    private readonly bool _isHashSet = type == typeof(HashSet<T>);
    private readonly bool _hasTrivialEquality = TrivialCode.HasTrivialEquality(typeof(T));

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (!output.TryEnter(value, this))
            return;
        WriteHead(output, 0);
        output.WriteRaw(",\"$values\":["u8);
        var isFirst = true;
        foreach (var item in ItemsOf(value))
        {
            if (!isFirst)
                output.WriteRaw(","u8);
            isFirst = false;
            _items.Write(output, item);
        }
        output.WriteRaw("]}"u8);
        output.Leave();
    }

    public override object? Read(JsonInput input, int number)
    {
        // Newtonsoft adds each item to a mutable set before it reads the next one.
        var set = _isHashSet ? new HashSet<T>() : null;
        var items = _isHashSet ? null : new List<T>();
        input.Enter(Levels);
        input.Expect(",\"$values\":["u8);
        if (!input.TrySkip("]"u8))
        {
            do
            {
                var item = _items.Read(input);
                if (items is not null)
                    items.Add(item);
                else if (input.TryRunCode(_hasTrivialEquality))
                    set!.Add(item);
            }
            while (input.TrySkip(","u8));

            input.Expect("]"u8);
        }
        input.Expect("}"u8);
        input.Leave(Levels);

        // Newtonsoft can't give these collections a number.
        if (number != 0)
            input.Fail();
        return input.HasFailed ? null : set ?? Create(input, items!);
    }

    private static ReadOnlySpan<T> ItemsOf(object collection) => collection switch
    {
        T[] array => array,
        List<T> list => CollectionsMarshal.AsSpan(list),
        _ => ((IEnumerable<T>)collection).ToArray(),
    };

    private object Create(JsonInput input, List<T> items) => Type == typeof(List<T>) ? items
        : Type == typeof(ImmutableList<T>) ? (ImmutableList<T>)[.. items]
        : Type == typeof(ImmutableHashSet<T>) ? (ImmutableHashSet<T>)(input.TryRunCode(_hasTrivialEquality) ? [.. items] : [])
        : items.ToArray();
}

/// <summary>A dictionary.</summary>
internal sealed class DictionaryFormat<TKey, T>(JsonFormats formats, Type type, byte[] name) : JsonFormat(type, name, typeof(T))
    where TKey : notnull
{
    private readonly ItemCode<T> _items = new(formats);

    public override void Write(JsonOutput output, object value, bool hasNumber)
    {
        if (output.TryWriteReference(value, hasNumber) || !output.TryEnter(value, this))
            return;
        WriteHead(output, hasNumber ? output.Graph.Count : 0);
        foreach ((var key, var item) in (Dictionary<TKey, T>)value)
        {
            output.WriteRaw(","u8);
            output.Write(DictionaryKey.ToText(key));
            output.WriteRaw(":"u8);
            _items.Write(output, item);
        }
        output.WriteRaw("}"u8);
        output.Leave();
    }

    public override object? Read(JsonInput input, int number)
    {
        var items = new Dictionary<TKey, T>();
        input.Remember(number, items);
        input.Enter(levels: 1);
        while (input.TrySkip(","u8))
        {
            // Newtonsoft may take a key with a dollar sign for one of its own.
            if (input.ReadString() is not { } text || text is ['$', ..] || !DictionaryKey.TryRead(text, out TKey? key))
                return input.Fail<object>();
            input.Expect(":"u8);
            items[key] = _items.Read(input);
        }
        input.Expect("}"u8);
        input.Leave(levels: 1);
        return items;
    }
}

/// <summary>The keys of dictionaries, which are texts in messages.</summary>
internal static class DictionaryKey
{
    public static bool IsSupported(Type type) => type == typeof(string) || type == typeof(int) || type == typeof(long);

    public static string ToText<T>(T key) => key as string ?? Convert.ToString(key, CultureInfo.InvariantCulture)!;

    public static bool TryRead<T>(string text, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out T? key)
    {
        var value = typeof(T) == typeof(string) ? text
            : !long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? null
            : typeof(T) == typeof(long) ? (object)number
            : number == (int)number ? (int)number
            : null;
        key = value is null ? default : (T)value;
        return key is not null && value is not null;
    }
}
