using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

public sealed class ProcessStopsSpec
{
    [Fact]
    public void Throttling_is_read_from_both_versions_of_control_groups()
    {
        Assert.Equal(7_000, ProcessStops.ThrottledIn("usage_usec 9\nnr_throttled 2\nthrottled_usec 7\n"u8));
        Assert.Equal(7, ProcessStops.ThrottledIn("nr_periods 3\nnr_throttled 2\nthrottled_time 7\n"u8));
        Assert.Null(ProcessStops.ThrottledIn("usage_usec 9\n"u8));
        Assert.Equal(
            [
                "/sys/fs/cgroup/cpu,cpuacct/pod/cpu.stat", "/sys/fs/cgroup/cpu,cpuacct/cpu.stat",
                "/sys/fs/cgroup/a:b/cpu.stat", "/sys/fs/cgroup/cpu.stat",
            ],
            ProcessStops.FilesOf(["5:cpuset:/pod", "4:cpu,cpuacct:/pod", "0::/a:b"]));
    }
}
