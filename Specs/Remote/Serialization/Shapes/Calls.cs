using System.ComponentModel;
using Akka.Util;

namespace ActorUdp.Specs.Remote.Json;

// Calls that an application can notice.
public sealed class Counted
{
    private int _number;

    public Counted() => Calls.Add("new");

    public int Number
    {
        get => Calls.Add("get", _number);
        set => _number = Calls.Add("set", value);
    }

    public string? Text
    {
        get => Calls.Add("get text", field);
        set => field = Calls.Add("set text", value);
    }

    public object? Any { get; set; }

    public int Reads => Calls.Next();
}

public sealed record CountedRecord(string? Name, int Count, object? Any)
{
    public long Number { get; } = Calls.Next();

    public object? Again { get; init; }

    public string? Seen => Calls.Add("seen", Name);
}

public record struct CountedStruct(int A, object? Any)
{
    private int _gets;

    public int Gets => ++_gets;

    public int Last { get; set; }
}

public sealed class Lazily
{
    private string? _text;

    public string? Name { get; set; }

    public string Text => _text ??= Calls.Add("create", Name + "!");

    public object? Any { get; set; }
}

public sealed class ThrowingSetter
{
    private int _number;

    public Counted? Counted { get; set; }

    public int Number
    {
        get => _number;
        set => _number = value > 0 ? value : throw new ArgumentException("too small");
    }
}

public sealed class ThrowingGetter
{
    private Line? _line;
    private object? _any;

    public object Any
    {
        get => _any ?? throw new InvalidOperationException("not set");
        set => _any = value;
    }

    public Line Line
    {
        get => _line ?? throw new InvalidOperationException("not set");
        set => _line = value;
    }
}

public sealed class Dependent
{
    private double _celsius;

    public double Celsius
    {
        get => _celsius;
        set => _celsius = value;
    }

    public double Fahrenheit
    {
        get => (_celsius * 1.8) + 32;
        set => _celsius = (value - 32) / 1.8;
    }

    public string? Last
    {
        get;
        set => field = $"{value} {_celsius}";
    }
}

public sealed record ThrowingRecord(Counted? Counted, string? Name, object? Any)
{
    public string Name { get; } = Name ?? throw new ArgumentNullException(nameof(Name));

    public int Length { get; } = Calls.Add("length", Name?.Length ?? 0);
}

public sealed class Registered
{
    public static List<Registered> All { get; } = [];

    public Registered() => Calls.Add("registered");

    public Registered? Next { get; set; }

    public object? Any { get; set; }
}

public sealed class Observed : INotifyPropertyChanged
{
    public Observed() => PropertyChanged += (_, e) => Calls.Add("changed " + e.PropertyName);

    public event PropertyChangedEventHandler? PropertyChanged;

    public string? Name
    {
        get;
        set
        {
            field = value;
            PropertyChanged?.Invoke(this, new PropertyChangedEventArgs(nameof(Name)));
        }
    }

    public decimal Price { get; set; }

    public int Count { get; set; }

    public decimal Total => Price * Count;
}

public sealed class Reference
{
    private int _number;

    public ref int Number => ref _number;

    public string? Text { get; set; }
}

public sealed class Finalized
{
    ~Finalized() => Text = null;

    public string? Text { get; set; }
}

public sealed record Replaced(string? Text) : ISurrogated
{
    public ISurrogate ToSurrogate(ActorSystem system) => new Replacement { Text = Calls.Add("replace", Text) };

    public sealed class Replacement : ISurrogate
    {
        public string? Text { get; set; }

        public ISurrogated FromSurrogate(ActorSystem system) => new Replaced(Calls.Add("restore", Text));
    }
}

public sealed record Replacements(Replaced? One, object? Two, List<Replaced?>? Three);

/// <summary>What the application's own code does while a message is written or read.</summary>
public static class Calls
{
    // A deep message continues on another thread.
    private static readonly AsyncLocal<List<string>> _calls = new();

    private static List<string> List => _calls.Value ??= [];

    public static int Next()
    {
        Add("next");
        return List.Count;
    }

    public static T Add<T>(string call, T value)
    {
        List.Add($"{call} {value}");
        return value;
    }

    public static void Add(string call) => List.Add(call);

    public static string Take()
    {
        var text = string.Join(", ", List);
        _calls.Value = [];
        return text;
    }
}
