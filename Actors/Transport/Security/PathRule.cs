using ActorUdp.Configuration;

namespace ActorUdp.Security;

/// <summary>
/// With <c>path = auto</c>, no message leaves a protection that only TCP has: a service mesh, or a transport or adapter of the
/// application. Pure.
/// </summary>
internal static class PathRule
{
    private const string PreferUdp = "actor-udp.path = prefer-udp";

    /// <summary>Whether a service mesh makes a node use TCP. Our own TLS replaces the protection of the mesh.</summary>
    public static bool YieldsToMesh(UdpSettings settings, TlsMode mode) =>
        settings.Path == PathKind.Auto && mode != TlsMode.Require && !Sockets.UnixEndPoint.IsUnix(settings.Hostname);

    /// <summary>The line for the log of a node that only uses TCP.</summary>
    /// <param name="protection">What only TCP has, worded to follow "UDP would bypass".</param>
    public static string Explain(string protection) =>
        $"All messages use TCP, because UDP would bypass {protection}. To use UDP nevertheless, set {PreferUdp}. "
        + "To keep TCP without this warning, set actor-udp.path = tcp.";

    /// <param name="protection">As for <see cref="Explain"/>.</param>
    /// <param name="need">The setting that needs UDP.</param>
    public static string Conflict(string protection, string need) =>
        $"{need} needs UDP, but UDP would bypass {protection}. To use UDP nevertheless, set {PreferUdp}. "
        + "Otherwise, remove that setting.";
}
