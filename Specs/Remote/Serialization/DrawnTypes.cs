using System.Text;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Draws the source code of message types. Their getters, setters and constructors count their calls, touch shared lists, and
/// change or refuse values. <c>Drawn.Create(i, seed)</c> creates a message of the type <c>Ti</c>.
/// </summary>
internal sealed class DrawnTypes(int seed)
{
    private const string Common = """
        #nullable disable
        #pragma warning disable
        using System.Collections.Immutable;
        using System.Runtime.Serialization;

        public interface IPart;

        public readonly struct Opaque(int value) { public int Get() => value; }

        public static partial class Drawn
        {
            public static readonly List<string> Calls = [];
            public static readonly List<int> Shared = [];
            public static Random Random;

            public static T Call<T>(string name, T value) { Calls.Add(name); return value; }

            public static T Touch<T>(string name, T value) { Shared.Add(name.Length); return Call(name, value); }

            public static T Check<T>(string name, T value) =>
                EqualityComparer<T>.Default.Equals(Call(name, value), default) ? throw new ArgumentException(name) : value;

            public static T Or<T>(Func<T> create) => Random.Next(3) == 0 ? default : create();

            public static int Number => Random.Next(1, 4);
        }
        """;

    private readonly Random _random = new(seed);

    public string Draw(int count)
    {
        var code = new StringBuilder(Common);
        for (var i = 0; i < count; i++)
            code.AppendLine(DrawType(i));
        var cases = Enumerable.Range(0, count).Select(i => $"{i} => T{i}.Draw(), ");
        return code + $$"""
            public static partial class Drawn
            {
                public static object Create(int type, int seed)
                {
                    Random = new(seed);
                    return type switch { {{string.Concat(cases)}} };
                }
            }
            """;
    }

    private string DrawType(int index)
    {
        var name = $"T{index}";
        var hasParameters = _random.Next(2) == 0;

        // Half of the types have no code with an effect, so that they can be stored into the fields of later ones.
        var hasCode = _random.Next(2) == 0;
        List<string> members = [], parameters = [], arguments = [], steps = [], sets = [];
        for (var i = _random.Next(1, 6); i > 0; i--)
        {
            var (type, draw, initial) = DrawValue(index, hasCode);
            var own = $"M{i}";
            var label = $"\"{name}.{own}\"";
            var start = _random.Next(2) == 0 ? $" = {initial}" : "";
            var value = $"Drawn.Or<{type}>(() => {draw})";
            var kind = _random.Next(hasCode ? 10 : 4);
            if (kind == 3 && hasParameters)
            {
                members.Add($"public {type} {own} {{ get; {OneOf("", "init;")} }}");
                parameters.Add($"{type} m{i}");
                arguments.Add(draw);
                steps.Add($"{own} = {(hasCode ? $"Drawn.{OneOf("Call", "Check", "Touch")}({label}, m{i})" : $"m{i}")};");
                continue;
            }
            var isReadonly = kind is 1 or 2 or 4;
            members.Add($"private {(isReadonly ? "readonly " : "")}{type} _{own}{start};");
            members.Add($"public {type} {own} " + kind switch
            {
                1 or 2 => $"=> _{own};",
                4 or 5 => $"=> Drawn.{OneOf("Call", "Touch")}({label}, _{own});",
                6 => $"{{ get => _{own}; set => _{own} = Drawn.{OneOf("Call", "Check", "Touch")}({label}, value); }}",
                7 => $"{{ get => Drawn.Call({label}, _{own}); set => _{own} = value; }}",
                8 => $"=> _{own} = Drawn.Call<{type}>({label}, {initial});",
                _ => $"{{ get => _{own}; set => _{own} = value; }}",
            });
            sets.Add($"typeof({name}).GetField(\"_{own}\", (System.Reflection.BindingFlags)36).SetValue(made, {value});");
        }
        if (hasCode && _random.Next(2) == 0)
            steps.Add($"Drawn.{OneOf("Call", "Touch")}(\"{name}\", 0);");
        if (hasCode && _random.Next(4) == 0)
            members.Add($"[OnDeserialized] void OnRead(StreamingContext context) => Drawn.Touch(\"{name}.OnRead\", 0);");
        return $$"""
            public class {{name}} : IPart
            {
                {{string.Join("\n    ", members)}}
                public {{name}}({{string.Join(", ", parameters)}}) { {{string.Join(' ', steps)}} }
                public static {{name}} Draw()
                {
                    var made = new {{name}}({{string.Join(", ", arguments)}});
                    {{string.Join("\n        ", sets)}}
                    return made;
                }
            }
            """;
    }

    /// <returns>A type, the code for a value that isn't zero, and the code for an initial value.</returns>
    private (string Type, string Draw, string Initial) DrawValue(int index, bool hasCode)
    {
        var part = $"T{_random.Next(Math.Max(0, index - 8), index)}";
        return _random.Next(index == 0 ? 7 : 11) switch
        {
            0 => ("int", "Drawn.Number", "2"),
            1 => ("bool", "true", "true"),
            2 => ("string", "$\"{Drawn.Number}\"", "\"2\""),
            3 => ("Guid?", "Guid.AllBitsSet", "Guid.Empty"),
            4 => (OneOf("List<int>", "IList<int>"), "new List<int> { Drawn.Number }", hasCode ? "Drawn.Shared" : "[]"),
            5 => ("Opaque", "new Opaque(Drawn.Number)", "new Opaque(2)"),
            6 => ("object", OneOf("Drawn.Number", "Guid.AllBitsSet", "DayOfWeek.Friday"), "2"),
            7 => (part, $"{part}.Draw()", "null"),
            8 => (OneOf("IPart", "object"), $"{part}.Draw()", "null"),
            9 => ($"List<{part}>", $"new List<{part}> {{ {part}.Draw() }}", $"new List<{part}>()"),
            _ => ("Dictionary<string, IPart>", $"new Dictionary<string, IPart> {{ [\"a\"] = {part}.Draw() }}", "new()"),
        };
    }

    private string OneOf(params string[] choices) => choices[_random.Next(choices.Length)];
}
