using ActorUdp.Security;

namespace ActorUdp.Specs;

/// <summary>For specs that only see the public API.</summary>
public static class Secrets
{
    /// <summary>Returns what <c>actorudp secret</c> prints.</summary>
    public static string Create() => Secret.Create();
}
