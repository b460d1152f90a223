using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using ActorUdp.Harness;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>Opens sockets in a network namespace that only they use. It has a loopback interface with a firewall.</summary>
internal static partial class OwnNetwork
{
    // CLONE_NEWNET in linux/sched.h.
    private const int NewNetwork = 0x40000000;

    public static string? Lack => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && File.Exists("/usr/sbin/nft")
        ? null
        : "needs Linux, root and nftables";

    /// <param name="rules">The rules for received packets, one on each line, as for nft.</param>
    /// <param name="open">Opens the sockets. All threads can use them.</param>
    public static T Open<T>(string rules, Func<T> open)
    {
        T result = default!;
        ExceptionDispatchInfo? failure = null;

        // The namespace belongs to the thread, and to the processes that it starts.
        var thread = new Thread(() =>
        {
            try
            {
                Assert.Equal(0, unshare(NewNetwork));
                NetworkNamespaces.Ip("link set lo up").Run();
                var chain = $"chain input {{\ntype filter hook input priority 0\n{rules}\n}}";
                new ToolCall("nft", $"table inet spec {{\n{chain}\n}}").Run();
                result = open();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
        return result;
    }

    [LibraryImport("libc")]
    private static partial int unshare(int flags);
}

/// <summary>A theory about sockets in a network of their own.</summary>
internal sealed class OwnNetworkTheoryAttribute : TheoryAttribute
{
    public OwnNetworkTheoryAttribute() => Skip = OwnNetwork.Lack;
}
