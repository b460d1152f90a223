namespace ActorUdp.Compatibility;

internal static class Program
{
    private static async Task<int> Main(string[] args) => args[0] switch
    {
        "calls" => Calls.Run(),
        "implementers" => Calls.PrintImplementers(),
        "names" => await Names.Run(),
        "nodes" => await Nodes.RunAsync(),
        "settings" => Settings.Run(args[1]),
        "store" => await Storing.Main(args),
        _ => throw new ArgumentException($"unknown part '{args[0]}'"),
    };
}
