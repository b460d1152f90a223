using System.Text;
using System.Text.RegularExpressions;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Changes messages, as if other versions of their types had written them.</summary>
internal static class OtherVersion
{
    private static readonly string[] _values =
    [
        "null", "0", "5", "-1", "-0", "1.5", "0.0", "1E+16", "1e5", "1.50",
        "0.1000000000000000055511151231257827", "18446744073709551615", "1e400", "007",
        "true", "false", "[]", "[1,null]", "{}", "\"\"", "\"x\"", "\"12\"", "\"1.5\"",
        "\" 7\"", "\"1,5\"", "\"NaN\"", "\"True\"", "\"Green\"", "\"red\"", "\"One, Low\"",
        "\"2026-01-01\"", "\"2026-10-25T02:30:00\"", "\"2026-03-29T02:30:00Z\"",
        "\"2026-03-29T01:30:00+05:00\"", "\"2026-01-01T24:00:00\"",
        "\"2026-02-30T00:00:00\"", "\"2026-01-01T00:00:00.12345678\"", "\"2026-01-01 00:00:00\"",
        "\"2026-01-01T00:00:00+0200\"", "\"0001-01-01T00:00:00+02:00\"",
        "\"9999-12-31T23:59:59.9999999-05:00\"", "\"12:34\"", "\"1.02:03:04.5\"", "\"1:2:3\"", "\"24:00:00\"", "\"00:00:00\"",
        "\"00000001-0002-0003-0405-060708090a0b\"",
        "\"00000001000200030405060708090A0B\"",
        "\"{00000001-0002-0003-0405-060708090a0b}\"",
        "{\"$\":\"I0\"}", "{\"$\":\"I7\"}", "{\"$\":\"I-007\"}", "{\"$\":\"I99999999999\"}",
        "{\"$\":\"F1.5\"}", "{\"$\":\"F1e39\"}", "{\"$\":\"M0.0\"}", "{\"$\":\"M2.50\"}",
        "{\"$\":\"M1e2\"}", "{\"$\":\"I5\",\"x\":1}", "{\"$\":\"X\"}", "{\"$ref\":\"1\"}",
        "{\"$ref\":\"9\"}", "/**/", "NaN", "undefined",
    ];

    public static string AnyValue(Random random) => _values[random.Next(_values.Length)];

    /// <summary>Removes, adds, moves, renames or replaces members of objects.</summary>
    public static byte[] Of(byte[] message, Random random)
    {
        var json = Encoding.UTF8.GetString(message);
        for (var i = random.Next(1, 4); i > 0; i--)
        {
            int[] objects = [.. Regex.Matches(json, "\"(?:[^\"\\\\]|\\\\.)*\"|{")
                .Where(match => match.Value == "{").Select(match => match.Index)];
            if (objects.Length == 0)
                break;
            var start = objects[random.Next(objects.Length)];
            var members = Split(json, start, out var end);
            Change(members, random);
            json = $"{json[..start]}{{{string.Join(',', members)}}}{json[end..]}";
        }
        return Encoding.UTF8.GetBytes(json);
    }

    private static void Change(List<string> members, Random random)
    {
        var at = random.Next(members.Count + 1);
        if (at == members.Count || members[at].StartsWith("\"$", StringComparison.Ordinal))
        {
            members.Add($"\"New\":{AnyValue(random)}");
            return;
        }
        var member = members[at];
        var name = NameOf(member);
        var value = member[name.Length..];
        var other = members[random.Next(members.Count)];
        members.RemoveAt(at);
        switch (random.Next(6))
        {
            case 0:
                break;
            case 1:
                members.Add(member);
                break;
            case 2:
                members.Insert(at, (random.Next(2) == 0 ? name.ToUpperInvariant() : name.ToLowerInvariant()) + value);
                break;
            case 3:
                members.Insert(at, name + other[NameOf(other).Length..]);
                break;
            default:
                members.Insert(at, name + AnyValue(random));
                break;
        }
    }

    private static string NameOf(string member) => Regex.Match(member, "^\"(?:[^\"\\\\]|\\\\.)*\":").Value;

    /// <summary>Returns the members of an object.</summary>
    private static List<string> Split(string json, int start, out int end)
    {
        var members = new List<string>();
        var from = start + 1;
        var depth = 0;
        var isQuoted = false;
        for (end = start; ; end++)
        {
            switch (json[end])
            {
                case '\\':
                    end++;
                    break;
                case '"':
                    isQuoted = !isQuoted;
                    break;
                case '{' or '[' when !isQuoted:
                    depth++;
                    break;
                case ',' when depth == 1 && !isQuoted:
                    members.Add(json[from..end]);
                    from = end + 1;
                    break;
                case '}' or ']' when !isQuoted && --depth == 0:
                    if (end > from)
                        members.Add(json[from..end]);
                    end++;
                    return members;
            }
        }
    }
}
