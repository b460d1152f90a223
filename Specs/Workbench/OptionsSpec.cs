using System.CommandLine;
using ActorUdp.Workbench;

namespace ActorUdp.Specs.Workbench;

public sealed class OptionsSpec
{
    private static readonly Type[] _numbers = [typeof(int), typeof(long), typeof(ulong), typeof(double), typeof(TimeSpan)];

    private static readonly Command _tool = CreateTool();

    /// <summary>Each option that takes a number or a duration.</summary>
    public static TheoryData<string> Options => [.. OptionsOf(_tool, "")];

    [Theory]
    [MemberData(nameof(Options))]
    public void Invalid_numbers_are_reported_with_option_and_value(string option)
    {
        foreach (var value in (string[])["many", "-1", "1e99"])
        {
            var message = Assert.Single(_tool.Parse($"{option} {value}").Errors).Message;
            Assert.Contains($"'{value}'", message, StringComparison.Ordinal);
            Assert.Contains($"for {option.Split(' ')[^1]}; ", message, StringComparison.Ordinal);
        }
    }

    private static Command CreateTool()
    {
        var tool = new Command("actorudp");
        foreach (var verb in WorkbenchVerbs.Create())
            tool.Add(verb);
        return tool;
    }

    private static IEnumerable<string> OptionsOf(Command command, string path) =>
    [
        .. command.Options.Where(o => _numbers.Contains(Nullable.GetUnderlyingType(o.ValueType) ?? o.ValueType)).Select(o =>
            path + o.Name),
        .. command.Subcommands.SelectMany(c => OptionsOf(c, $"{path}{c.Name} ")),
    ];
}
