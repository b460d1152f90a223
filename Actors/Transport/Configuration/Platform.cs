namespace ActorUdp.Configuration;

/// <summary>What runs a process, and kills it some time after SIGTERM.</summary>
/// <param name="Place">Where the process runs, worded to follow "runs".</param>
/// <param name="GracePeriod">The default of that time.</param>
internal sealed record Platform(string Place, TimeSpan GracePeriod)
{
    public static Platform Machine { get; } = new("outside a container", TimeSpan.FromSeconds(30));

    public static Platform Kubernetes { get; } = new("in Kubernetes", TimeSpan.FromSeconds(30));

    /// <summary>Docker and Podman have the same default.</summary>
    public static Platform Container { get; } = new("in a container", TimeSpan.FromSeconds(10));

    public static Platform OfProcess { get; } = Detect(Environment.GetEnvironmentVariable, File.Exists);

    /// <param name="variable">Reads an environment variable.</param>
    /// <param name="exists">Whether a file exists.</param>
    public static Platform Detect(Func<string, string?> variable, Func<string, bool> exists)
    {
        if (IsSet("KUBERNETES_SERVICE_HOST"))
            return Kubernetes;

        // .NET's images set the first variable, and Podman the second one.
        if (IsSet("DOTNET_RUNNING_IN_CONTAINER") || IsSet("container"))
            return Container;

        // Docker creates the first file, and Podman the second one.
        return exists("/.dockerenv") || exists("/run/.containerenv") ? Container : Machine;

        bool IsSet(string name) => variable(name)?.ToLowerInvariant() is not (null or "" or "false" or "0");
    }
}
