using System.ComponentModel;

namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>Classes and structs with all kinds of members and constructors.</summary>
internal static class ClassSamples
{
    public static object[] Create() =>
    [
        new PlainClass { Name = "a", Count = 2 }, new PlainClass(), new PlainClass { Name = "" },
        new PrivateSetters("a", 3), new PrivateSetters("", 0),
        new PrivateSettersWithHiddenConstructor("a", 3), new PrivateSettersWithHiddenConstructor(null, 0),
        new PublicFields { X = 1, Text = "x" }, new PublicFields(),
        new ReadOnlyFields(1, "x"), new ReadOnlyFields(0, null),
        new GetOnly("a", 4), new GetOnly(null, 0),
        new GetOnlyWithComputed(3, 4), new GetOnlyWithComputed(0, 0),
        new CapturesParameters("secret", 5), new CapturesParameters(null!, 0),
        new CapturesAndShows("a", 5), new CapturesAndShows("a", 0),
        new OptionalParameters("a"), new OptionalParameters("a", 0, false, null), new OptionalParameters("a", 9, true, "z"),
        new RequiredMembers { Name = "n", Value = 0 }, new RequiredMembers { Name = "n", Value = 3, Extra = "e" },
        new InitOnly { Name = "n", Time = TimeSpan.FromSeconds(1) }, new InitOnly(),
        new MixedMembers("id", 7) { Note = "n" }, new MixedMembers("id", 0) { Note = null, Score = 1.5 },
        new TwoConstructors("a"), new TwoConstructors("a", 5), new TwoConstructors("a", 0),
        new ParameterWithOtherName("a"), new ParameterWithOtherName(null!),
        new ParameterWithOtherType("12"), new ParameterWithOtherType("0"),
        ByFactory.Of("x"), ByFactory.Of(""),
        new StructMessage { Id = 1, Text = "t" }, default(StructMessage),
        new ReadOnlyStructMessage(1, "t"), default(ReadOnlyStructMessage),
        new StructWithInitialValues { Limit = 0, Name = null },
        new StructWithInitialValues(),
        new StructWithInitialValues { Limit = 7 },
        new RecordStructWithInitialValues("a") { Limit = 0 },
        new RecordStructWithInitialValues("a"),
        default(RecordStructWithInitialValues),
        new ClassWithStructs { Start = new Position(1, 2), End = null }, new ClassWithStructs { End = new Position(0, 0) },
        new ClassWithReadOnlyStruct(new Position(1, 2)), new ClassWithReadOnlyStruct(default),
        new InternalMessage("a", 1), new InternalMessage("", 0),
        new Machine.Started("m", new Machine.Part(3)), new Machine.Started("m", null),
        new WithIndexer { Name = "n" }, new WithIndexer(),
        new WithEvent { Name = "n" }, new WithEvent(),
        new WithStaticMembers { Name = "n" }, new WithStaticMembers { Name = null },
        new WriteOnlyMember { Password = "p", User = "u" }, new WriteOnlyMember(),
        new MixedCase { id = 1, Id = 2, ID = 3 }, new MixedCase(),
        new UnusualNames { Größe = 1, @class = "c", _hidden = true }, new UnusualNames(),
        new ManyMembers { A = 1, B = 2, C = 3, D = "4", E = 5, F = 6, G = 7, H = true, I = 9, J = 'j', K = 11, L = "12" },
        new ManyMembers(),
    ];
}

public class PlainClass
{
    public string? Name { get; set; }

    public int Count { get; set; }
}

public sealed class PrivateSetters(string name, int count)
{
    public string Name { get; private set; } = name;

    public int Count { get; private set; } = count;
}

public sealed class PrivateSettersWithHiddenConstructor
{
    public PrivateSettersWithHiddenConstructor(string? name, int count) => (Name, Count) = (name, count);

    private PrivateSettersWithHiddenConstructor()
    {
    }

    public string? Name { get; private set; } = "initial";

    public int Count { get; private set; } = 1;
}

public sealed class PublicFields
{
    public int X = 5;
    public string? Text;
}

public sealed class ReadOnlyFields(int number, string? text)
{
    public readonly int Number = number;
    public readonly string? Text = text;
}

public sealed class GetOnly
{
    public GetOnly(string? name, int count)
    {
        Name = name;
        Count = count;
    }

    public string? Name { get; }

    public int Count { get; }
}

public sealed class GetOnlyWithComputed(int width, int height)
{
    public int Width { get; } = width;

    public int Height { get; } = height;

    public int Area => Width * Height;
}

/// <summary>No public member shows the values.</summary>
public sealed class CapturesParameters(string token, int uses)
{
    public bool Matches(string other) => token == other && uses > 0;
}

public sealed class CapturesAndShows(string name, int count)
{
    public string Name => name;

    public int Count => count;
}

public sealed class OptionalParameters(string id, int priority = 5, bool notify = true, string? text = "none")
{
    public string Id { get; } = id;

    public int Priority { get; } = priority;

    public bool Notify { get; } = notify;

    public string? Text { get; } = text;
}

public sealed class RequiredMembers
{
    public required string Name { get; set; }

    public required int Value { get; set; }

    public string? Extra { get; set; }
}

public sealed class InitOnly
{
    public string Name { get; init; } = "unnamed";

    public TimeSpan Time { get; init; }
}

public sealed class MixedMembers(string id, int version)
{
    public string Id { get; } = id;

    public int Version { get; } = version;

    public string? Note { get; set; } = "initial";

    public double Score { get; set; } = 0.5;
}

public sealed class TwoConstructors
{
    public TwoConstructors(string name)
        : this(name, 3)
    {
    }

    public TwoConstructors(string name, int level)
    {
        Name = name;
        Level = level;
    }

    public string Name { get; }

    public int Level { get; }
}

public sealed class ParameterWithOtherName(string text)
{
    public string Name { get; } = text;
}

public sealed class ParameterWithOtherType(string value)
{
    public int Value { get; } = int.Parse(value, null);
}

public sealed class ByFactory
{
    private ByFactory(string name) => Name = name;

    public string Name { get; }

    public static ByFactory Of(string name) => new(name);
}

public struct StructMessage
{
    public int Id { get; set; }

    public string? Text { get; set; }
}

public readonly struct ReadOnlyStructMessage(int id, string? text)
{
    public int Id { get; } = id;

    public string? Text { get; } = text;
}

public struct StructWithInitialValues()
{
    public int Limit { get; set; } = 3;

    public string? Name { get; set; } = "";
}

public record struct RecordStructWithInitialValues(string Id)
{
    public int Limit { get; set; } = 3;
}

public readonly record struct Position(double X, double Y);

public sealed class ClassWithStructs
{
    public Position Start { get; set; } = new(9, 9);

    public Position? End { get; set; } = new Position(8, 8);
}

public sealed class ClassWithReadOnlyStruct(Position at)
{
    public Position At { get; } = at;
}

internal sealed record InternalMessage(string Name, int Value);

public static class Machine
{
    public sealed record Part(int Number);

    public sealed record Started(string Name, Part? Part);
}

public sealed class WithIndexer
{
    public string? Name { get; set; }

    public char this[int index] => Name![index];
}

public sealed class WithEvent : INotifyPropertyChanged
{
    private string? _name;

    public event PropertyChangedEventHandler? PropertyChanged;

    public string? Name
    {
        get => _name;
        set
        {
            _name = value;
            PropertyChanged?.Invoke(this, new PropertyChangedEventArgs(nameof(Name)));
        }
    }
}

public sealed class WithStaticMembers
{
    public const int Version = 3;

    public static string Default { get; set; } = "d";

    public string? Name { get; set; } = Default;
}

public sealed class WriteOnlyMember
{
    private string? _hash;

    public string? User { get; set; }

    public string? Password
    {
        set => _hash = value is null ? null : $"#{value}";
    }

    public bool IsValid(string password) => _hash == $"#{password}";
}

public sealed class MixedCase
{
    public int id { get; set; }

    public int Id { get; set; }

    public int ID { get; set; }
}

public sealed class UnusualNames
{
    public int Größe { get; set; }

    public string? @class { get; set; }

    public bool _hidden { get; set; }
}

public sealed class ManyMembers
{
    public sbyte A { get; set; }

    public byte B { get; set; }

    public short C { get; set; }

    public string? D { get; set; }

    public uint E { get; set; }

    public ulong F { get; set; }

    public float G { get; set; }

    public bool H { get; set; }

    public long I { get; set; }

    public char J { get; set; }

    public ushort K { get; set; }

    public string? L { get; set; }
}
