using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Messages;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.Workbench.Lab;

public class AkkaVerbSpec
{
    [Theory]
    [InlineData("", "RTT 2 ms")]
    [InlineData("--loss 1 --rtt 20 --only-ask", "RTT 20 ms, loss 1 %, only Ask")]
    [InlineData("--rate 200mbit --queue 64KB --flows 4", "RTT 2 ms, 200 Mbit/s, queue 64 kB, 4 TCP flows")]
    [InlineData("--senders 8 --receive-buffer 208KiB", "RTT 2 ms, 8 senders, receive buffers 208 KiB")]
    public void Options_describe_a_scenario(string options, string expected) => Assert.Equal(expected, $"{Scenario(options)}");

    [Theory]
    [InlineData("25MB/s", "limit rate over 25000000 bytes/second burst 0 bytes counter name policed drop")]
    [InlineData("40mbit --bucket 2s", "limit rate over 5000000 bytes/second burst 5000000 bytes counter name policed drop")]
    [InlineData("5MB/s --bucket shallow", "tbf rate 40000000bit burst 25000b limit 1514b")]
    [InlineData("5MB/s --bucket 1B", "tbf rate 40000000bit burst 3000b limit 1514b")]
    [InlineData("20000pps --bucket deep", "limit rate over 20000/second burst 20000 packets counter name policed drop")]
    [InlineData("20000pps --bucket shallow", "limit rate over 20000/second burst 100 packets counter name policed drop")]
    [InlineData("20000pps --bucket 5packets", "limit rate over 20000/second burst 5 packets counter name policed drop")]
    public void A_policer_is_in_the_left_router_and_its_bucket_has_the_given_size(string options, string expected)
    {
        var scenario = Scenario($"--policer {options}");

        string[] calls = [.. new Bottleneck(new LabPlan(scenario.Path, 4711)).Build(scenario.Policer).Select(tool => $"{tool}")];

        Assert.EndsWith(expected, calls[^1], StringComparison.Ordinal);
        Assert.All(calls, call => Assert.Matches("^(ip netns exec|tc -n) aulab-4711-left ", call));
    }

    [Theory]
    [InlineData("--rate 200mbit --queue 1MB --rtt 20", 60)]
    [InlineData("--policer 5MB/s --rtt 0", 20)]
    [InlineData("--rtt 0", 160)]
    public void Enough_large_messages_are_on_their_way_to_fill_the_path_and_its_queue(string options, int expected) =>
        Assert.Equal(expected, Scenario(options).Window);

    [Theory]
    [InlineData("akka --policer", "20000pps", "25", "25MB", "25Mb/s", "0pps", "none", "1kB/s")]
    [InlineData("akka --policer 5MB/s --bucket", "shallow", "wide", "0", "0packets", "1h", "2000MB")]
    [InlineData("akka --receive-buffer", "from 64KiB", "208", "big", "2000MiB")]
    [InlineData("akka --senders", "from 1 to 8", "0", "9")]
    [InlineData("akka --flows", "from 0 to 32", "33")]
    [InlineData("akka --vs", "dotnetty", "tcp")]
    [InlineData("acceptance --rows", "policer-tcp", "all")]
    [InlineData("acceptance --rtts", "0.1, 2, 20", "5")]
    public void A_wrong_value_is_refused_with_what_is_allowed(string option, string allowed, params string[] values) =>
        Assert.All(values, value => Assert.Contains(
            Errors($"{option} {value}"),
            error => error.Contains($"'{value}' for {option.Split(' ')[^1]}", StringComparison.Ordinal)
                && error.Contains(allowed, StringComparison.Ordinal)));

    [Theory]
    [InlineData("akka --bucket deep", "--bucket needs --policer")]
    [InlineData("akka --queue 1MB", "--queue needs --rate")]
    [InlineData("akka --flows-start together", "--flows-start needs --flows")]
    [InlineData("akka --policer 5MB/s --rate 1gbit", "--policer and --rate can't be combined")]
    [InlineData("akka --only-ask --senders 2", "--only-ask and --senders can't be combined")]
    [InlineData("acceptance --json --markdown", "--markdown and --json can't be combined")]
    [InlineData("--json --markdown", "--markdown and --json can't be combined")]
    [InlineData("--rtt 5 akka", "write --rtt after 'akka'")]
    public void Options_that_would_have_no_effect_are_refused(string options, string expected) =>
        Assert.Equal([expected], Errors(options));

    private static string[] Errors(string options) =>
        [.. LabCommand.Create().Parse(options).Errors.Select(error => error.Message)];

    private static AkkaScenario Scenario(string options)
    {
        var verb = new AkkaVerb();
        var parsed = verb.Command.Parse(options);
        Assert.Empty(parsed.Errors);
        return verb.ScenarioOf(parsed);
    }
}
