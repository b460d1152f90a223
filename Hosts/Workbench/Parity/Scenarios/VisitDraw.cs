namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>What a client claims as its address. No other node can dial it there.</summary>
internal enum Claim
{
    /// <summary>A port at which nobody listens, as behind NAT.</summary>
    Closed,

    /// <summary>A name and a port that lead to a node with another address, as with an outdated name server.</summary>
    Stale,

    /// <summary>The host and port of another node.</summary>
    Taken,
}

/// <summary>Draws who can dial whom: the visit of a client that can only dial.</summary>
internal static class VisitDraw
{
    private const string Visitor = NodePlan.VisitorName;
    private const string Actor = "visited";

    public static NodePlan Plan { get; } = new(Visitor, "visitor", ["akka.remote.dot-netty.tcp.hostname = \"127.0.0.1\""]);

    /// <param name="random">The random numbers.</param>
    /// <param name="running">The nodes that run.</param>
    public static IEnumerable<Step> Draw(ScenarioRandom random, string[] running)
    {
        var (server, claim) = (random.Pick(running), random.Pick(Enum.GetValues<Claim>()));
        yield return new(Visitor, Act.Start, claim == Claim.Closed ? "" : random.Pick(running), $"{claim}");
        yield return new(Visitor, Act.Ask, server, random.Pick(ScenarioDraw.Messages));
        yield return random.Pick<Step>(
            [
                new(Visitor, Act.Tell, server, "100"),
                new(Visitor, Act.Children, server),
                new(Visitor, Act.Resolve, server, "echo"),
            ]);
        if (random.OneIn(2))
        {
            yield return new(Visitor, Act.Watch, server, Actor);
            yield return new(server, Act.Stop, "", Actor);
            yield return new(Visitor, Act.Terminated, server, Actor);
        }

        // Messages that only name an address go to the node that has it.
        if (claim != Claim.Taken)
            yield return new(server, random.Pick([Act.Ask, Act.Select]), Visitor, random.Pick(ScenarioDraw.Messages));
        if (random.OneIn(5))
        {
            yield return new(Visitor, Act.Misname, server);
            yield return new(Visitor, Act.Tell, server, "100");
        }
        yield return new(Visitor, Act.End);
    }

    /// <summary>Another name of a host of this machine.</summary>
    public static string SecondNameOf(string? host) => host == "localhost" ? "127.0.0.1" : "localhost";
}
