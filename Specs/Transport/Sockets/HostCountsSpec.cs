using System.Globalization;
using System.Net;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

public sealed class HostCountsSpec
{
    [Theory]
    [InlineData("192.0.2.1", "4C0000201")]
    [InlineData("::ffff:192.0.2.1", "4C0000201")]
    [InlineData("2001:db8:1:2::7", "820010DB800010002")]
    [InlineData("::1", "80000000000000000")]
    public void The_number_of_a_host_in_names_of_files_is_that_of_earlier_releases(string address, string number)
    {
        var host = HostCounts.HostOf(new IPEndPoint(IPAddress.Parse(address), 1).Serialize());

        Assert.Equal(number, HostCounts.LongNumberOf(host).ToString("X", CultureInfo.InvariantCulture));
    }
}
