using System.Globalization;
using System.Net;
using System.Text;

namespace ActorUdp.TestKit.Comparisons;

/// <summary>
/// Collects HTML. Each value in an interpolated string becomes text, so names from an application can't become markup.
/// </summary>
internal sealed class Markup
{
    private readonly StringBuilder _html = new();

    public void Add(FormattableString line)
    {
        var values = Array.ConvertAll(
            line.GetArguments(), value => value is double number ? Math.Round(number, 1) : (object?)Encode(value));
        _html.AppendFormat(CultureInfo.InvariantCulture, line.Format, values).Append('\n');
    }

    /// <summary>Adds markup that is a constant of this library.</summary>
    public void AddTrusted(string html) => _html.Append(html).Append('\n');

    public override string ToString() => _html.ToString();

    private static string? Encode(object? value) => WebUtility.HtmlEncode(Convert.ToString(value, CultureInfo.InvariantCulture));
}
