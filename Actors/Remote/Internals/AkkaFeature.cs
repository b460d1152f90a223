using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// A feature of ActorUdp, with everything that it uses of Akka by reflection, name, path or manifest. The compiler doesn't notice
/// if a later Akka lacks such a thing, so the feature checks its entries when it starts.
/// </summary>
/// <remarks>
/// Each feature has a class in this folder. Its static methods that return an <see cref="AkkaFeature"/> need no argument, or
/// only the actor system. <c>AkkaInternalsSpec</c> finds these methods, and checks their entries with all optional packages.
/// <code>
/// internal static class ExampleInternals
/// {
///     public const string HandOver = "Akka.Cluster.Tools.Singleton.HandOverToMe";
///
///     public static AkkaFeature Feature(ActorSystem system) => new(
///         "actor-udp.example = on",
///         AkkaEntry.Field(typeof(Settings), "_userConfig", typeof(Config)),
///         AkkaEntry.Type(HandOver, AkkaEntry.Tools),
///         AkkaEntry.That("the manifest C", () => system.Serialization.Deserialize([], 14, "C") is not null, AkkaEntry.Tools),
///         AkkaEntry.Later("the path /system/sharding/NAME"));
/// }
///
/// if (settings.Example)
///     ExampleInternals.Feature(system).Require();
/// </code>
/// Checks load assemblies, so check only features that are on. Akka knows the serializers of an optional package only after its
/// extension has started. Before that, a check must create the serializer itself.
/// </remarks>
/// <param name="name">The setting that turns the feature on, with its value. Without a setting: the name of the feature.</param>
/// <param name="entries">What the feature uses.</param>
internal sealed class AkkaFeature(string name, params AkkaEntry[] entries)
{
    public string Name => name;

    public IReadOnlyList<AkkaEntry> Entries => entries;

    /// <summary>A sentence with the feature, Akka's version and all missing entries. Null: nothing is missing.</summary>
    public string? Problem()
    {
        string? missing = null;
        foreach (var entry in entries)
        {
            if (entry.Lack() is { } lack)
                missing = missing is null ? lack : $"{missing}; {lack}";
        }
        if (missing is null)
            return null;
        var version = typeof(ActorSystem).Assembly.GetName().Version!.ToString(3);
        return $"{name} doesn't work with Akka {version}, which lacks {missing}.";
    }

    /// <summary>Checks a feature that the application has asked for.</summary>
    /// <param name="remedy">What the user can do.</param>
    /// <exception cref="ConfigurationException">An entry is missing.</exception>
    public void Require(string remedy = "Turn it off, or upgrade ActorUdp.")
    {
        if (Problem() is { } problem)
            throw new ConfigurationException($"{problem} {remedy}");
    }
}

/// <summary>One thing that a feature uses of Akka, and how to check it. Creating an entry checks nothing.</summary>
internal sealed class AkkaEntry
{
    // The names of Akka's assemblies. Applications may lack all but the first three.
    public const string Core = "Akka";
    public const string Remote = "Akka.Remote";
    public const string Cluster = "Akka.Cluster";
    public const string Tools = "Akka.Cluster.Tools";
    public const string Sharding = "Akka.Cluster.Sharding";
    public const string Persistence = "Akka.Persistence";
    public const string Streams = "Akka.Streams";

    /// <summary>Finds instance members, whether they are public or not.</summary>
    public const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly Func<bool>? _exists;

    private AkkaEntry(string what, Func<bool>? exists, string package) => (What, _exists, Package) = (what, exists, package);

    /// <summary>Completes the words "Akka lacks".</summary>
    public string What { get; }

    /// <summary>The name of the assembly. The entry is checked only if the application has it.</summary>
    public string Package { get; }

    /// <summary>Whether only a spec checks the entry.</summary>
    public bool IsLater => _exists is null;

    /// <summary>A type with its namespace.</summary>
    public static AkkaEntry Type(string name, string package = Core) =>
        new($"the type {name}", () => FindType(name, package) is not null, package);

    /// <summary>An instance field of exactly this type.</summary>
    public static AkkaEntry Field(Type owner, string name, Type type) =>
        new($"the field {owner.FullName}.{name}", () => owner.GetField(name, Any)?.FieldType == type, Core);

    /// <summary>An instance method with these types of result and parameters. The getter of a property X is get_X.</summary>
    public static AkkaEntry Method(Type owner, string name, Type result, params Type[] parameters) =>
        new($"the method {owner.FullName}.{name}", () => owner.GetMethod(name, Any, parameters)?.ReturnType == result, Core);

    /// <summary>An instance field, property or method of a type that is known only by name.</summary>
    public static AkkaEntry Member(string owner, string name, string package = Core) =>
        new($"the member {owner}.{name}", () => FindType(owner, package)?.GetMember(name, Any).Length > 0, package);

    /// <summary>Anything else. It is missing if <paramref name="exists"/> returns false or throws.</summary>
    public static AkkaEntry That(string what, Func<bool> exists, string package = Core) => new(what, exists, package);

    /// <summary>What can't be checked at the start, such as an actor that appears later. A spec must check it.</summary>
    public static AkkaEntry Later(string what, string package = Core) => new(what, null, package);

    /// <returns>Null if the application lacks the assembly, or if the assembly lacks the type.</returns>
    public static Type? FindType(string name, string package = Core) => FindAssembly(package)?.GetType(name);

    /// <summary>Loads an assembly. Null: the application doesn't have it.</summary>
    public static Assembly? FindAssembly(string package)
    {
        try
        {
            return package == Core ? typeof(ActorSystem).Assembly : Assembly.Load(package);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Checks the entry.</summary>
    /// <returns>What is missing, with the exception of the check if it has thrown one. Null: nothing.</returns>
    public string? Lack()
    {
        try
        {
            return _exists is null || FindAssembly(Package) is null || _exists() ? null : What;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"{What} ({e.GetBaseException().Message})";
        }
    }
}
