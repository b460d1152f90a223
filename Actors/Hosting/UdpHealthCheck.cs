using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Remote;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Hosting;

/// <summary>Reports the <see cref="NodeProblems"/>. Its data has the path to each node.</summary>
/// <param name="needsRemoting">False for a node that only has channels.</param>
internal sealed class UdpHealthCheck(bool needsRemoting = true) : IAkkaHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        AkkaHealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check(context));

    private HealthCheckResult Check(AkkaHealthCheckContext context)
    {
        var system = context.ActorSystem;
        if (!needsRemoting)
        {
            var transport = UdpTransport.Get(system);
            var connected = transport.Peers().Where(peer => peer.State == OutboundState.Established);
            return Check(context, transport.Core, connected.Select(peer => ($"{peer.Peer}", peer.UsesTcp ? "Tcp" : "Udp")));
        }
        if (NodeWiring.Of(system)?.Local.Core is not { } core)
        {
            return new(
                context.Registration.FailureStatus,
                "This node doesn't use ActorUdp. Call WithActorUdp() after WithActorRefProvider().");
        }
        return Check(context, core, RemotePeerStatus.Of(system).Select(peer => ($"{peer.Address}", $"{peer.Path}")));
    }

    private static HealthCheckResult Check(
        AkkaHealthCheckContext context, TransportCore core, IEnumerable<(string Address, string Path)> paths)
    {
        var peers = paths.DistinctBy(peer => peer.Address).ToDictionary(peer => peer.Address, peer => (object)peer.Path);
        var problems = core.Problems();
        var health = problems.Select(problem => problem.Health).DefaultIfEmpty().Max();
        var status = health switch
        {
            ProblemHealth.Healthy => HealthStatus.Healthy,
            ProblemHealth.Degraded => HealthStatus.Degraded,
            _ => context.Registration.FailureStatus,
        };
        List<string> sentences = [];
        foreach (var section in Problem.Shown(problems).GroupBy(problem => problem.Help, problem => problem.Text))
            sentences.AddRange([.. section, $"See {section.Key}."]);
        if (health == ProblemHealth.Healthy)
        {
            if (core.Services.UsesOnlyTcp)
                sentences.Add("Messages use TCP (actor-udp.path).");
            else
                sentences.Add(peers.ContainsValue("Tcp") ? "Messages to some nodes use TCP." : "Messages use UDP.");
            if (peers.Count == 0)
                sentences.Add("No other node is connected yet.");
        }
        return new(status, string.Join(' ', sentences), data: peers);
    }
}
