namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>Draws the executors of Akka's dispatchers, with few threads.</summary>
internal static class ThreadsDraw
{
    /// <summary>The most threads that a dispatcher with a limit gets.</summary>
    public const int Maximum = 4;

    private static readonly string[] _dispatchers = ["actor.default", "actor.internal", "remote.default-remote"];

    // Those that differ most from the default stand twice. The current-context-executor needs a user interface.
    private static readonly string[] _executors =
        ["default", "thread-pool", "task", "fork-join", "fork-join", "channel", "channel"];

    /// <summary>The settings of one node. Often, all its dispatchers have the same executor.</summary>
    public static string[] Draw(ScenarioRandom random)
    {
        var threads = random.Between(2, Maximum);
        var limits = $"{{ parallelism-min = {threads}, parallelism-max = {threads} }}";
        var common = random.OneIn(2) ? random.Pick(_executors) : null;
        return
        [
            .. _dispatchers.SelectMany(name => (common ?? random.Pick(_executors)) switch
            {
                "fork-join" => [$"akka.{name}-dispatcher {{ executor = fork-join-executor, fork-join-executor {limits} }}"],
                "channel" => [$"akka.{name}-dispatcher.executor = channel-executor", $"akka.channel-scheduler {limits}"],
                var other => (string[])[$"akka.{name}-dispatcher.executor = {other}-executor"],
            }).Distinct(),
        ];
    }
}
