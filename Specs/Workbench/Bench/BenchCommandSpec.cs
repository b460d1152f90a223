using System.CommandLine;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Specs.Workbench.Bench;

public class BenchCommandSpec
{
    [Theory]
    [InlineData("throughput")]
    [InlineData("throughput --vs akka --path batches")]
    [InlineData("throughput --path tell --vs raw,tcp --runs 3 --seconds 0.2 --size 1 --json")]
    [InlineData("latency --vs none --interval 1ms --warm-up 100ms")]
    [InlineData("latency --dispatcher default")]
    [InlineData("hol --vs tcp --window 2 --ping-size 8")]
    [InlineData("bulk --vs tcp --managed --plot x.svg --config x.conf --set a=b")]
    [InlineData("peers --count 1000 --messages 0 --seconds 1 --json")]
    [InlineData("connected --count 1000000 --runs 1 --size 1400")]
    [InlineData("throughput --tls --vs plain,tcp-tls")]
    [InlineData("remote --tls")]
    [InlineData("remote --format default,memorypack --part one-way,region,envelope,ping-pong --json")]
    [InlineData("replicas --batches --vs tcp --runs 3 --json")]
    [InlineData("replicas --tls --vs plain,tcp-tls")]
    [InlineData("stream --replicas")]
    [InlineData("cluster --peers 3,30 --rest 1s --runs 2 --tls --json")]
    [InlineData("growth --only recipients,groups --runs 1 --json")]
    [InlineData("flood --rate 500 --seconds 10 --runs 3")]
    public void What_is_right_is_taken(string line) => Assert.Empty(Parse(line).Errors);

    [Theory]
    [InlineData("throughput --vs udp", "invalid value 'udp' for --vs; write one or more of raw, tcp, akka")]
    [InlineData("hol --vs raw", "invalid value 'raw' for --vs; write one or more of tcp, akka")]
    [InlineData("throughput --path wire", "wire")]
    [InlineData("throughput --size 0", "for --size; write a number from 1 to")]
    [InlineData("latency --size 7", "for --size; write a number from 8 to")]
    [InlineData("bulk --size 1023", "for --size; write a number from 1024 to")]
    [InlineData("replicas --size 47", "for --size; write a number from 48 to")]
    [InlineData("replicas --vs raw", "invalid value 'raw' for --vs; write one or more of tcp, unix, plain, tcp-tls")]
    [InlineData("bulk --seconds 0", "'0' is no duration for --seconds")]
    [InlineData("hol --dispatcher pool", "pool")]
    [InlineData("hol --ping-size 7", "for --ping-size; write a number from 8 to")]
    [InlineData("peers --count 1", "for --count; write a number from 2 to")]
    [InlineData("peers --count 100000", "for --count; write a number from 2 to")]
    [InlineData("cluster --peers 0", "invalid value '0' for --peers; write one or more of 2, 3")]
    [InlineData("connected --size 1401", "for --size; write a number from 1 to 1400")]
    [InlineData("connected --count 9", "for --count; write a number from 10 to")]
    [InlineData("bulk --vs tcp-tls", "--vs tcp-tls needs --tls")]
    [InlineData("remote --format xml", "invalid value 'xml' for --format; write one or more of default, hyperion")]
    [InlineData("remote --part one-way,two-way", "invalid value 'two-way' for --part; write one or more of one-way, region")]
    [InlineData("latency --vs plain", "--vs plain needs --tls")]
    public void What_is_wrong_is_refused(string line, string because) =>
        Assert.Contains(Parse(line).Errors, e => e.Message.Contains(because, StringComparison.Ordinal));

    private static ParseResult Parse(string line) =>
        new Command("actorudp") { BenchCommand.Create() }.Parse(["bench", .. line.Split(' ')]);
}
