using ActorUdp.Diagnostics;
using ActorUdp.Remote.Statistics;

namespace ActorUdp.Specs.Remote.Statistics;

public sealed class FindingsSpec
{
    [Fact]
    public void Ordinary_differences_are_no_finding() => Assert.Empty(Findings.In(new()
    {
        Requests =
        [
            Row(MessageReport.ThisNode, 0.000_05), Row("a:1", 0.005), Row("b:1", 0.009) with { Recent = new(100, 3, 0, 3) },
            Row("b:1", 2) with { Type = "Report" }, Row("c:1", 1) with { Recipient = "mail" },
            Row("paused:1", 0) with { TimesNow = new(100, 0.005, 0.5, 1) },
        ],
        Entities = [Entity("orders/1/ada", 50_000), Entity(MessageReport.Others, 950_000)],
    }));

    [Fact]
    public void Each_incident_is_named_and_missing_answers_come_first() => Assert.Equal(
        [
            "bad: Requests to stock at b:1: 7 open for more than 5 s, 2 timed out.",
            "warning: b:1 answers requests to orders 10 times more slowly than other nodes.",
            "warning: The entity orders/1/ada has 90 % of the bytes that this node sends for entities.",
        ],
        Lines(new()
        {
            Requests =
            [
                Row("a:1", 0.005), Row("b:1", 0.05), Row("a:1", 0.005) with { Recipient = "stock" },
                Row("b:1", 0.005) with { Recipient = "stock", Overdue = 7, Stuck = 7, Recent = new(100, 0, 2, 0) },
            ],
            Entities = [Entity("orders/1/ada", 900_000), Entity(MessageReport.Others, 100_000)],
        }));

    [Fact]
    public void An_entity_is_named_once_for_the_direction_with_more_bytes() => Assert.Equal(
        ["warning: The entity orders/1/ada has 90 % of the bytes that this node receives for entities."],
        Lines(new()
        {
            Entities = [Entity("orders/1/ada", 80_000), Entity(MessageReport.Others, 20_000)],
            ReceivedEntities = [Entity("orders/1/ada", 900_000), Entity(MessageReport.Others, 100_000)],
        }));

    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 1)]
    public void An_entity_with_all_bytes_is_named_unless_there_was_never_another(int others, int findings) => Assert.Equal(
        findings,
        Findings.In(new() { Entities = [Entity("orders/1/ada", 900_000), new(MessageReport.Others, others, 0, 0, 0)] }).Length);

    [Fact]
    public void Findings_of_equal_weight_keep_their_order()
    {
        RequestFigures[] rows = [Row("a:1", 0.005), Row("b:1", 0.05)];
        rows = [.. rows, .. rows.Select(row => row with { Recipient = "carts" })];

        Assert.Equal(Findings.In(new() { Requests = rows }), Findings.In(new() { Requests = [.. Enumerable.Reverse(rows)] }));
    }

    [Theory]
    [InlineData(5, 5, false)]
    [InlineData(10, 10, false)]
    [InlineData(5, 30, true)]
    [InlineData(30, 30, true)]
    public void A_node_is_only_slower_if_enough_answers_show_that(int now, int recent, bool isFound)
    {
        RequestFigures[] rows = [Row("a:1", 0.005), Row("b:1", 0.05)];
        var counted = rows.Select(row => row with
        {
            TimesNow = row.TimesNow with { Count = now },
            RecentTimes = row.TimesNow with { Count = recent },
        });

        Assert.Equal(isFound ? 1 : 0, Findings.In(new() { Requests = [.. counted] }).Length);
    }

    [Fact]
    public void Each_failing_type_is_named() => Assert.Equal(
        [
            "warning: Requests of type Order to orders fail much more often than before: 90 % instead of 0 %.",
            "warning: Requests of type Pay to orders fail much more often than before: 100 % instead of 12 %.",
        ],
        Lines(new() { Failing = [new("Pay", "orders", 1, 0.12), new("Order", "orders", 0.9, 0)] }));

    [Fact]
    public void An_entity_with_most_messages_and_most_bytes_is_named_once_and_only_for_the_page()
    {
        var problem = Assert.Single(Findings.In(new()
        {
            HotEntities = [new("orders", "orders/1/ada", 0.99)],
            Entities = [Entity("orders/1/ada", 900_000), Entity(MessageReport.Others, 100_000)],
        }));

        Assert.Equal("The entity orders/1/ada gets 99 % of the messages that this node passes to orders.", problem.PrivateText);
        Assert.DoesNotContain("ada", problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_large_message_makes_no_entity_hot() => Assert.Empty(Findings.In(new()
    {
        Entities = [Entity("orders/1/ada", 900_000) with { MessageRate = 0.3 }, Entity("orders/1/bob", 100)],
    }));

    [Theory]
    [InlineData(9, 18, 26, true)]
    [InlineData(12, 12, 12, false)]
    [InlineData(0.005, 0.005, 2, false)]
    [InlineData(0.1, 0.2, 0.4, false)]
    public void Slow_answers_are_a_problem_if_they_keep_getting_slower(double first, double usual, double now, bool isFound)
    {
        var row = Row("a:1", now) with { RecentTimes = new(1_000, first, usual, now) };

        Assert.Equal(
            isFound ? ["warning: Answers of orders take longer and longer, now 26 s."] : [], Lines(new() { Requests = [row] }));
    }

    private static IEnumerable<string> Lines(MessageReport report) =>
        Findings.In(report).Select(problem => $"{problem.Level}: {problem.PrivateText ?? problem.Text}");

    private static RequestFigures Row(string node, double seconds) =>
        new("Order", "orders", node) { Recent = new(100, 0, 0, 0), TimesNow = new(100, seconds, seconds, seconds) };

    private static TrafficFigures Entity(string name, double bytes) => new(name, 1, 0, 1, bytes);
}
