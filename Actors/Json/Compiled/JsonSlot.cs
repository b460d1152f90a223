using System.Runtime.CompilerServices;
using Akka.Util;

namespace ActorUdp.Json;

/// <summary>
/// A place for objects whose type is only known at run time: a message, a member, or the items of a collection. Thread-safe.
/// </summary>
/// <param name="formats">The formats.</param>
/// <param name="declared">The type that the place allows.</param>
internal sealed class JsonSlot(JsonFormats formats, Type declared)
{
    // Akka's converter restores what these types replace in messages, for example references to actors.
    private readonly bool _isRestored = declared == typeof(object) || typeof(ISurrogated).IsAssignableFrom(declared);

    private readonly Type _allowed = typeof(ISurrogated).IsAssignableFrom(declared) ? typeof(object) : declared;
    private readonly bool _isSealed = formats.IsSealed(declared);

    // An array or a delegate may also be one for derived types.
    private readonly bool _hasOneType = declared is { IsSealed: true, IsArray: false }
        && !declared.IsSubclassOf(typeof(Delegate));

    // The last ones. Most places always contain the same type.
    private JsonFormat? _written;
    private JsonFormat? _read;

    /// <inheritdoc cref="JsonFormat.Write"/>
    public void Write(JsonOutput output, object? value, bool hasNumber)
    {
        if (value is null)
        {
            output.WriteNull();
            return;
        }
        var format = _written;
        if (format is null || !Fits(format, value))
        {
            format = formats.Of(value.GetType());
            if (format is null || !IsAllowed(format, value))
            {
                output.Fail();
                return;
            }
            _written = format;
        }
        if (output.Converters is { } converters && format.IsConverted(converters))
            output.Fail();
        if (!output.HasFailed)
            format.Write(output, value, hasNumber);
    }

    /// <summary>Reads an object of any type that the place allows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public object? Read(JsonInput input) => Restore(input, input.Next == '{' ? ReadObject(input, begin: 1) : ReadSimple(input));

    /// <summary>Reads a whole text, which may have the mark.</summary>
    public object? ReadMessage(JsonInput input) =>
        input.IsMarked ? Restore(input, ReadObject(input, begin: 1 + Mark.Member.Length)) : Read(input);

    /// <summary>Reads a value type other than the simple ones.</summary>
    public T ReadStruct<T>(JsonInput input)
        where T : struct => Read(input) is T value ? value : input.Fail<T>();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Fits(JsonFormat format, object value) => _hasOneType || format.Type == value.GetType();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private object? Restore(JsonInput input, object? value) =>
        _isRestored && value is ISurrogate surrogate && !input.HasFailed ? surrogate.FromSurrogate(input.System) : value;

    private bool IsAllowed(JsonFormat format, object value)
    {
        if (_isSealed && declared != value.GetType())
            return false;

        // Newtonsoft reads a simple value in an interface in another way.
        return format is not SimpleFormat || declared == typeof(object);
    }

    private object? ReadSimple(JsonInput input)
    {
        if (input.TryReadNull())
            return null;
        if (declared == typeof(object))
        {
            switch (input.Next)
            {
                case (byte)'"' when input.ReadString() is { } text && !SimpleTypes.MayBeDate(text):
                    return text;
                case (byte)'t' or (byte)'f':
                    return input.ReadBoolean();
                case (byte)'-' or (>= (byte)'0' and <= (byte)'9'):
                    return input.ReadNumber();
            }
        }
        return input.Fail<object>();
    }

    /// <param name="input">The input, at the brace.</param>
    /// <param name="begin">How many bytes precede the object's number or type.</param>
    private object? ReadObject(JsonInput input, int begin)
    {
        var scanner = input.LowerScanner();
        scanner.Skip(begin);
        var number = 0;
        if (scanner.TrySkip("\"$id\":\""u8))
        {
            number = (int)Math.Min(scanner.ReadInt64(), int.MaxValue);
            scanner.Expect("\",\"$type\":\""u8);
        }
        else if (!scanner.TrySkip("\"$type\":\""u8))
        {
            return ReadWithoutType(input);
        }
        scanner.Lift();
        var format = _read;
        if (format is null || !input.TrySkip(format.Name))
        {
            format = formats.Named(input, _allowed);
            if (format is null)
                return input.Fail<object>();
            _read = format;
        }
        if (input.Converters is { } converters && format.IsConverted(converters))
            return input.Fail<object>();
        return input.Stored?.MayCreate(format.Type) == false ? input.Fail<object>() : format.Read(input, number);
    }

    private object? ReadWithoutType(JsonInput input)
    {
        if (!input.TrySkip("{\"$ref\":\""u8))
            return _isRestored ? ReadMarked(input) : input.Fail<object>();
        var number = (int)Math.Min(input.ReadInt64(), int.MaxValue);
        input.Expect("\"}"u8);
        return input.Find(number);
    }

    /// <summary>Reads an int, float or decimal.</summary>
    private static object? ReadMarked(JsonInput input) => input.Rest switch
    {
        [_, _, _, _, _, _, (byte)'I', ..] => input.ReadInt32(),
        [_, _, _, _, _, _, (byte)'F', ..] => input.ReadSingle(),
        [_, _, _, _, _, _, (byte)'M', ..] => input.ReadDecimal(),
        _ => input.Fail<object>(),
    };
}
