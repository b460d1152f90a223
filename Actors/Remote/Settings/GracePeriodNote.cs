using ActorUdp.Configuration;

namespace ActorUdp.Remote.Settings;

/// <summary>Tells a node in a container that the default of <c>grace-period</c> may be longer than that of its platform.</summary>
internal static class GracePeriodNote
{
    /// <summary>.NET's images, Kubernetes and Podman set these variables, and Docker creates the file.</summary>
    public static bool IsInContainer => File.Exists("/.dockerenv") || Array.Exists(
        ["DOTNET_RUNNING_IN_CONTAINER", "KUBERNETES_SERVICE_HOST", "container"],
        name => Environment.GetEnvironmentVariable(name) is not (null or "" or "false"));

    /// <summary>The line for the log; null: none.</summary>
    public static string? For(Config config, bool isInContainer) =>
        isInContainer && !SettingKeys.SectionOf(config).HasPath("grace-period")
            ? "This node runs in a container, and assumes that it may live for 30 s after SIGTERM, as in Kubernetes. By default, "
                + "Docker only allows 10 s. Set actor-udp.grace-period to the time that your platform allows "
                + "(docs/guide/deployments.md#how-long-a-node-needs-to-stop)."
            : null;
}
