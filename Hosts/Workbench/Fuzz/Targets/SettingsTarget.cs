using System.Text;
using ActorUdp.Configuration;
using ActorUdp.Workbench.Fuzz.Engine;
using Akka.Configuration.Hocon;

namespace ActorUdp.Workbench.Fuzz.Targets;

/// <summary>
/// Values of the section <c>actor-udp</c> in valid HOCON. Invalid values must be reported, without an exception. The input
/// consists of entries: a key (u8), the notation of the value (u8), the length of its text (u8), and the text.
/// </summary>
internal static class SettingsTarget
{
    // All keys and sections of the reference configuration, and a key that doesn't exist.
    private static readonly string[] _keys =
        ["no-such-key", .. KeysOf(ReferenceFile.Parse().GetValue("actor-udp"))];

    private static readonly string[] _values =
    [
        "0", "1", "-1", "4", "3", "9000", "65536", "99999999999999999999", "1e3", "1.5",
        "0.1", "NaN", "Infinity", "-0", "5s", "100 ms", "1 us", "0s",
        "-5s", "infinite", "10 days", "1 KiB", "64MiB", "1.5 MB", "9999999999 TiB", "on",
        "off", "yes", "cubic", "fixed", "connected", "shared", "a b",
        "", " ", "127.0.0.1", "::1", "äöü", "\u0000", "\"",
    ];

    // The memory is for the parsed text, and up to a hundred error messages.
    public static FuzzTarget Target { get; } = new("settings", Generate, Run, 4 << 20) { MaximumLength = 512 };

    private static byte[] Generate(Random random) => [.. Enumerable.Range(0, random.Between(1, 6))
        .Select(_ => random.Text(_values)).SelectMany(text => (byte[])[.. random.Bytes(2), (byte)text.Length, .. text])];

    private static void Run(byte[] input, FuzzTrail trail)
    {
        Config config;
        try
        {
            config = ConfigurationFactory.ParseString(Text(input));
        }
        catch (Exception e) when (e is not InvariantBrokenException)
        {
            // Akka's parser refuses invalid text with exceptions of many types.
            trail.Count("NotParsed");
            return;
        }
        var problems = SettingsValidator.Check(config);
        var isRefused = problems.Any(p => p.Severity == ProblemSeverity.Error);
        trail.Count(isRefused ? "Refused" : problems.Count > 0 ? "Warned" : "Clean");
        foreach (var problem in problems)
        {
            Must.Hold(problem.Message.Length > 0 && problem.ToString().Length > 0, "a problem says what it is");
            trail.See(1, (long)problem.Kind, problem.Key.Length);
        }
    }

    private static string Text(ReadOnlySpan<byte> input)
    {
        var text = new StringBuilder("actor-udp {\n");
        while (input.Length >= 3)
        {
            var length = Math.Min(input[2], input.Length - 3);
            var value = Encoding.UTF8.GetString(input.Slice(3, length));
            var written = (input[1] % 8) switch
            {
                0 when value.Length > 0 && value.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or ' ') => value,
                1 => $"{{ a = {SettingKind.Quote(value)} }}",
                2 => $"[{SettingKind.Quote(value)}, 2]",
                3 => "null",
                _ => SettingKind.Quote(value),
            };
            _ = text.Append($"{_keys[input[0] % _keys.Length]} = {written}\n");
            input = input[(3 + length)..];
        }
        return text.Append('}').ToString();
    }

    private static IEnumerable<string> KeysOf(HoconValue section) => (section.GetObject()?.Items ?? [])
        .SelectMany(item => KeysOf(item.Value).Select(key => $"{item.Key}.{key}").Prepend(item.Key));
}
