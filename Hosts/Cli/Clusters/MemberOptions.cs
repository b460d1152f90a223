using ActorUdp.Cli.Application;

namespace ActorUdp.Cli.Clusters;

/// <summary>How a <see cref="Member"/> runs.</summary>
/// <param name="UsesActorUdp">Otherwise, it uses Akka's own remoting, which is DotNetty over TCP.</param>
/// <param name="Settings">HOCON that overrides all other configuration.</param>
/// <param name="Service">Null: it has no actors of an application.</param>
internal sealed record MemberOptions(bool UsesActorUdp = true, string Settings = "", ServicePlan? Service = null)
{
    public string Host { get; init; } = "127.0.0.1";

    /// <summary>0: any.</summary>
    public int Port { get; init; }

    /// <summary>How long a command may take, or an event may be awaited.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>Whether .NET optimizes all code at once. The process starts more slowly, but needs no long warm-up.</summary>
    public bool IsFastAtOnce { get; init; }

    /// <summary>Whether Akka.Hosting configures it. Then it leaves the cluster when its stdin ends.</summary>
    public bool IsHosted { get; init; }

    /// <summary>The path of the <see cref="LedgerFolder"/>. Null: entries aren't kept.</summary>
    public string? Ledger { get; init; }

    /// <summary>Whether the singleton reports <c>HandOver</c> when it should stop, and keeps running.</summary>
    public bool SingletonHangs { get; init; }
}
