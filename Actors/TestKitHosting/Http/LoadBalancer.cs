using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.TestKit.Http;

/// <summary>Lets the ready web applications take turns. It checks a node just before its turn.</summary>
/// <param name="network">The network.</param>
/// <param name="names">The nodes. Empty: all.</param>
internal sealed class LoadBalancer(SimulatedNetwork network, string[] names)
{
    // As in Kubernetes.
    private static readonly TimeSpan _probeTimeout = TimeSpan.FromSeconds(1);

    private int _next;

    /// <returns>Null if no node is ready.</returns>
    public async Task<SimulatedNode?> ChooseAsync()
    {
        var nodes = names is [] ? network.Nodes : names.Select(name => network[name]);
        var untried = nodes.Where(Answers).ToList();
        var turn = Interlocked.Increment(ref _next) - 1;
        while (untried.Count > 0)
        {
            var node = untried[turn % untried.Count];
            if (await IsReadyAsync(node).ConfigureAwait(false) && Answers(node))
            {
                WarnIfEarly(node);
                return node;
            }
            untried.Remove(node);
        }
        return null;
    }

    private static bool Answers(SimulatedNode node) => SimulatedHandler.ServerOf(node) is { IsListening: true }
        && node is { IsPaused: false, Host.IsStopping: false, Network.Host.IsIsolated: false };

    private static bool IsReadiness(HealthCheckRegistration check) =>
        check.Tags.Contains("ready") || check.Tags.Contains("readiness");

    private void WarnIfEarly(SimulatedNode node)
    {
        if (network.Requests is { } requests && Membership.IsJoining(node))
        {
            requests.Warn(
                "A node has got HTTP requests before it had joined the cluster. They can fail by chance, with any transport. "
                    + "Add a readiness check, such as WithAkkaClusterReadinessCheck().");
        }
    }

    private async Task<bool> IsReadyAsync(SimulatedNode node)
    {
        var isReady = false;
        var probe = node.Process!.Call(node.Name, async () =>
        {
            var checks = node.Services.GetService<HealthCheckService>();
            var report = checks is null ? null : await checks.CheckHealthAsync(IsReadiness).ConfigureAwait(true);
            isReady = report?.Status != HealthStatus.Unhealthy;
        });
        await probe.WaitAsync(_probeTimeout, network.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isReady;
    }
}
