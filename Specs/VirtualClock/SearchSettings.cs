using System.Globalization;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Environment variables that make a search longer.</summary>
internal static class SearchSettings
{
    public static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : usual;
}
