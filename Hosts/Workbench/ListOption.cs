using System.CommandLine;

namespace ActorUdp.Workbench;

/// <summary>Options that take one or more of several names, separated by commas.</summary>
internal static class ListOption
{
    /// <summary>Creates an option that takes only one name.</summary>
    public static Option<string?> OneOf(string name, string description, string helpName, params string[] values) =>
        new Option<string?>(name) { Description = description, HelpName = helpName }.AcceptOnlyFromAmong(values);

    /// <param name="name">The name of the option.</param>
    /// <param name="description">Its description, without the names and the default.</param>
    /// <param name="defaultText">The default, for the help.</param>
    /// <param name="helpName">The placeholder in the help.</param>
    /// <param name="all">What can be chosen.</param>
    /// <param name="nameOf">Returns the name of a choice.</param>
    /// <param name="canBeNone">Whether "none" is allowed, too.</param>
    public static Option<IReadOnlyList<T>?> Create<T>(
        string name, string description, string defaultText, string helpName, IReadOnlyList<T> all, Func<T, string> nameOf,
        bool canBeNone = false)
    {
        var names = string.Join(", ", all.Select(nameOf));
        return new Option<IReadOnlyList<T>?>(name)
        {
            Description = $"{description}, separated by commas: {names}. Default: {defaultText}.",
            HelpName = helpName,
            CustomParser = result =>
            {
                var texts = result.Tokens[0].Value.Split(
                    ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
                foreach (var text in texts.Where(
                    text => !all.Any(item => nameOf(item) == text) && (text != "none" || !canBeNone)))
                {
                    result.AddError($"invalid value '{text}' for {name}; write one or more of {names}");
                }
                return [.. texts.SelectMany(text => all.Where(item => nameOf(item) == text)).Distinct()];
            },
        };
    }
}
