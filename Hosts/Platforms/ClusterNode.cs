using System.Diagnostics;
using System.Runtime.InteropServices;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Demo;
using ActorUdp.Remote;
using Akka.Actor;

namespace ActorUdp.Platforms;

/// <summary>Extends a <see cref="MemberNode"/>: it receives large messages, and reports peers whose process has ended.</summary>
internal sealed class ClusterNode : ExtensionIdProvider<ClusterNode>, IExtension
{
    public static async Task<int> RunAsync()
    {
        MemberEvents.Tell("System", PlatformName());
        await MemberNode.CreateVerb<ClusterNode>().Parse([]).InvokeAsync();

        // Like a crash. Under an emulator, the parent may only know the process of the emulator.
        Process.GetCurrentProcess().Kill();
        return 0;
    }

    public override ClusterNode CreateExtension(ExtendedActorSystem system)
    {
        system.ActorOf(Props.Create<LargeMessage.Receiver>(), LargeMessage.Recipient);
        system.Scheduler.Advanced.ScheduleRepeatedly(Probes.Interval, Probes.Interval, () =>
        {
            foreach (var peer in RemotePeerStatus.Of(system).Where(peer => peer.State == RemotePeerState.Ended))
                MemberEvents.Tell("Ended", $"{peer.Address}");
        });
        return this;
    }

    private static string PlatformName()
    {
        // gVisor always claims to be this kernel.
        var kernel = File.Exists("/proc/version") ? File.ReadAllText("/proc/version") : "";
        var name = kernel.Contains("Sun Jan 10 15:06:54 PST 2016", StringComparison.Ordinal) ? "gvisor" : kernel;
        return $"{RuntimeInformation.RuntimeIdentifier} on {name}";
    }
}
