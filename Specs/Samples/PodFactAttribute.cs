using ActorUdp.Harness;

namespace ActorUdp.Specs.Samples;

/// <summary>A fact that gives processes their own network and /etc/hosts.</summary>
public sealed class PodFactAttribute : FactAttribute
{
    public PodFactAttribute() => Skip =
        !OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess ? "only root on Linux may do this"
        : ToolCall.Find("ip") is null ? "iproute2 is not installed"
        : null;
}
