using ActorUdp.Timing;

namespace ActorUdp.Specs.Remote;

public sealed class ProcessStopsSpec
{
    [Theory]
    [InlineData("cpu.max", "200000 50000\n", 50_000_000)]
    [InlineData("cpu.max", "max 100000\n", 100_000_000)]
    [InlineData("cpu.cfs_period_us", "100000\n", 100_000_000)]
    [InlineData("other", "1", 0)]
    public void The_period_is_read_from_both_versions_of_control_groups(string file, string text, long nanos)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder[file], text);

        Assert.Equal(nanos, ProcessStops.PeriodIn(folder.Path));
    }

    [Fact]
    public void The_processor_time_of_this_process_is_known() => Assert.True(ProcessStops.Read().Running > 0);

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
