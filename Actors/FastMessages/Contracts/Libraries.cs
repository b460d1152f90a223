using System.Reflection;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>Describes a library for a schema.</summary>
internal static class Libraries
{
    /// <summary>The version of the package that contains a type. Several may have one assembly version.</summary>
    public static string VersionOf(Type type) =>
        type.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? $"{type.Assembly.GetName().Version}";
}
