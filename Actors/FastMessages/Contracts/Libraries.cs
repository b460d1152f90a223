using System.Reflection;

namespace ActorUdp.FastMessages.Contracts;

/// <summary>Says where types come from. The assembly decides, because an application may use any namespace.</summary>
internal static class Libraries
{
    // The tokens of the keys that the assemblies of .NET are signed with.
    private static readonly string[] _keysOfDotNet =
        ["7CEC85D7BEA7798E", "B03F5F7F11D50A3A", "B77A5C561934E089", "CC7B13FFCD2DDD51", "31BF3856AD364E35", "ADB9793829DDAE60"];

    public static bool IsOfDotNet(Type type) =>
        _keysOfDotNet.Contains(Convert.ToHexString(type.Assembly.GetName().GetPublicKeyToken() ?? []));

    /// <summary>The version of the package that contains a type. Several may have one assembly version.</summary>
    public static string VersionOf(Type type) =>
        type.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? $"{type.Assembly.GetName().Version}";
}
