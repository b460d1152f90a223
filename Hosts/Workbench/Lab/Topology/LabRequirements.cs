using ActorUdp.Harness;

namespace ActorUdp.Workbench.Lab.Topology;

/// <summary>The requirements of a lab.</summary>
internal static class LabRequirements
{
    private const int NetAdmin = 12;
    private const int SysAdmin = 21;
    private const string TunDevice = "/dev/net/tun";

    private static readonly string[] _tools = ["ip", "tc", "nft", "sh", "unshare"];

    /// <summary>Returns what is missing on this machine.</summary>
    public static IReadOnlyList<string> Missing()
    {
        if (!OperatingSystem.IsLinux() || nint.Size != sizeof(long))
            return ["64-bit Linux"];
        var capabilities = Convert.ToUInt64(
            File.ReadLines("/proc/self/status").Select(line => line.Split(':')).First(line => line[0] == "CapEff")[1].Trim(), 16);
        (string Name, bool IsThere)[] needs =
        [
            ("root", Environment.IsPrivilegedProcess),
            ("CAP_NET_ADMIN", (capabilities >> NetAdmin & 1) != 0),
            ("CAP_SYS_ADMIN", (capabilities >> SysAdmin & 1) != 0),
            .. _tools.Select(tool => (tool, ToolCall.Find(tool) is not null)),
            (TunDevice, File.Exists(TunDevice)),
        ];
        return [.. needs.Where(need => !need.IsThere).Select(need => need.Name)];
    }
}
