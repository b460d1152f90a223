using System.Reflection;
using ActorUdp.Configuration;

namespace ActorUdp.Remote.Settings;

/// <summary>The types that <c>actor-udp.fast-messages</c> selects. Immutable.</summary>
internal sealed class MessageSelection
{
    /// <summary>The setting.</summary>
    public const string Key = "actor-udp.fast-messages";
    private const string NamespaceSuffix = ".*";

    private readonly List<Func<Type, bool>> _rules = [];

    /// <param name="texts">The value of the setting.</param>
    /// <param name="load">Loads an assembly; null: as this program does.</param>
    /// <exception cref="ConfigurationException">An assembly, a namespace or a type doesn't exist.</exception>
    public MessageSelection(IEnumerable<string> texts, Func<AssemblyName, Assembly>? load = null)
    {
        foreach (var text in texts)
        {
            // A generic type may contain commas in brackets.
            var comma = text.IndexOf(',', text.LastIndexOf(']') + 1);
            string[] parts = comma < 0 ? [text.Trim()] : [text[..comma].Trim(), text[(comma + 1)..].Trim()];
            var assembly = Load(text, parts[^1], load ?? Assembly.Load);
            _rules.Add(parts switch
            {
                [_] => type => type.Assembly == assembly,
                [var name, _] when name.EndsWith(NamespaceSuffix, StringComparison.Ordinal) =>
                    Namespace(text, name[..^NamespaceSuffix.Length], assembly),
                _ => TypeRule(assembly.GetType(parts[0]) ?? throw Wrong(text, $"the assembly {parts[1]} has no such type")),
            });
        }
    }

    /// <summary>The value of the setting in a whole configuration. The transport rejects an invalid one when it starts.</summary>
    public static TextList In(Config root) => SettingsReader.Read(OwnSection.In(root), []).FastMessages;

    public bool Includes(Type type) => _rules.Exists(rule => rule(type));

    private static Assembly Load(string text, string name, Func<AssemblyName, Assembly> load)
    {
        try
        {
            return load(new AssemblyName(name));
        }
        catch (Exception e) when (e is IOException or BadImageFormatException or ArgumentException)
        {
            throw Wrong(text, $"there is no assembly {name}");
        }
    }

    private static Func<Type, bool> Namespace(string text, string name, Assembly assembly)
    {
        var inner = name + ".";
        return assembly.GetTypes().Any(IsIn)
            ? type => type.Assembly == assembly && IsIn(type)
            : throw Wrong(text, $"the assembly {assembly.GetName().Name} has no such namespace");

        bool IsIn(Type type) => type.Namespace == name || type.Namespace?.StartsWith(inner, StringComparison.Ordinal) == true;
    }

    private static Func<Type, bool> TypeRule(Type selected) => typeof(Attribute).IsAssignableFrom(selected)
        ? type => type.IsDefined(selected, inherit: true)
        : selected.IsGenericTypeDefinition
            ? type => BasesOf(type).Any(other => other.IsGenericType && other.GetGenericTypeDefinition() == selected)
            : selected.IsAssignableFrom;

    private static IEnumerable<Type> BasesOf(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
            yield return level;
        foreach (var inherited in type.GetInterfaces())
            yield return inherited;
    }

    private static ConfigurationException Wrong(string text, string problem)
    {
        const string Allowed =
            "Allowed are an assembly (\"Shop\"), a namespace (\"Shop.Orders.*, Shop\") and a type (\"Shop.IMessage, Shop\").";
        return new(
            new ConfigurationProblem(ProblemSeverity.Error, Key, text, $"{problem}. {Allowed}", ProblemKind.WrongValue)
                .ToString());
    }
}
