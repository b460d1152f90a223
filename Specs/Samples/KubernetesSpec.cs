using k8s;
using k8s.Models;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Samples;

/// <summary>The program and the manifest of docs/guide/kubernetes.md.</summary>
public sealed class KubernetesSpec(ITestOutputHelper output)
{
    private static readonly string _folder = Path.Combine(Readme.Repository, "Hosts", "Samples", "Kubernetes");

    // Unknown fields and wrong types are errors.
    private static readonly List<object> _manifest =
        KubernetesYaml.LoadAllFromString(File.ReadAllText(Path.Combine(_folder, "shop.yaml")), strict: true);

    private static V1StatefulSet Set => _manifest.OfType<V1StatefulSet>().Single();

    private static V1Container Container => Set.Spec.Template.Spec.Containers.Single();

    private static readonly string _document =
        Read("docs/guide/first-cluster.md") + Read("docs/guide/kubernetes.md") + Read("docs/reference/kubernetes-variants.md");

    [Theory]
    [InlineData("csharp", "Program.cs")]
    [InlineData("dockerfile", "Dockerfile")]
    [InlineData("yaml", "shop.yaml")]
    public void The_document_contains_the_file(string language, string file) =>
        Assert.Equal(File.ReadAllText(Path.Combine(_folder, file)).ReplaceLineEndings("\n"), Blocks(language)[0]);

    [Fact]
    public void The_other_examples_of_the_document_are_valid()
    {
        var blocks = Blocks("yaml");
        Assert.Equal(5, blocks.Length);
        var container = KubernetesYaml.Deserialize<V1Container>(blocks[1], strict: true);
        var pod = KubernetesYaml.Deserialize<V1PodSpec>(blocks[2], strict: true);
        Assert.Equal(pod.Volumes.Select(volume => volume.Name), container.VolumeMounts.Select(mount => mount.Name));
        Assert.Equal(container.VolumeMounts[0].MountPath, container.Env[1].Value);
        Assert.All(blocks[3..], block => Assert.NotEmpty(KubernetesYaml.LoadAllFromString(block, strict: true)));
    }

    [Fact]
    public void The_example_with_discovery_is_the_one_that_is_compiled()
    {
        var code = File.ReadAllLines(Path.Combine(Readme.Repository, "Specs", "Samples", "DiscoveryExample.cs"));
        Assert.Equal(
            Blocks("csharp")[1].TrimEnd().Split('\n'),
            code.Where(line => line.StartsWith("        ", StringComparison.Ordinal)).Select(line => line[8..]));
    }

    [Fact]
    public void The_services_find_the_pods()
    {
        var nodes = _manifest.OfType<V1Service>().Single(service => service.Spec.ClusterIP == "None");
        Assert.Equal(Set.Spec.ServiceName, nodes.Metadata.Name);
        Assert.True(nodes.Spec.PublishNotReadyAddresses);
        Assert.Equal(["9000 TCP"], nodes.Spec.Ports.Select(port => $"{port.Port} {port.Protocol ?? "TCP"}"));
        Assert.Equal(["8080 TCP", "9000 TCP"], Container.Ports.Select(port => $"{port.ContainerPort} {port.Protocol ?? "TCP"}"));
        Assert.Equal(Set.Spec.Template.Metadata.Labels, Set.Spec.Selector.MatchLabels);
        Assert.All(_manifest.OfType<V1Service>(), service =>
        {
            Assert.Equal(Set.Spec.Template.Metadata.Labels, service.Spec.Selector);
            Assert.All(service.Spec.Ports, port =>
                Assert.Contains(
                    Container.Ports,
                    other => port.TargetPort is null ? other.ContainerPort == port.Port : other.Name == port.TargetPort.Value));
        });
    }

    /// <summary><c>kubectl apply</c> and Helm 3 merge these lists by the number alone, and then lose entries.</summary>
    [Fact]
    public void No_service_or_container_lists_a_number_twice()
    {
        Assert.All(_manifest.OfType<V1Service>(), service => Assert.Distinct(service.Spec.Ports.Select(port => port.Port)));
        Assert.Distinct(Container.Ports.Select(port => port.ContainerPort));
    }

    [Fact]
    public void The_network_policy_lets_the_pods_use_both_protocols()
    {
        var rule = _manifest.OfType<V1NetworkPolicy>().Single().Spec.Ingress.Single(rule => rule.FromProperty is not null);

        Assert.Equal(["9000 TCP", "9000 UDP"], rule.Ports.Select(port => $"{port.Port.Value} {port.Protocol ?? "TCP"}"));
    }

    [Fact]
    public void Each_pod_is_a_seed_node()
    {
        string[] pods = [.. Enumerable.Range(0, Set.Spec.Replicas!.Value).Select(i => $"{Set.Metadata.Name}-{i}")];
        Assert.Equal(
            pods.Select(pod => $"akka.tcp://shop@{Pod.Environment(Container, pod)["Akka__Remote__PublicHostName"]}:9000"),
            Pod.Environment(Container, pods[0]).Where(variable => variable.Key.Contains("SeedNodes", StringComparison.Ordinal))
                .Select(variable => variable.Value));
    }

    [Fact]
    public void Draining_machines_stops_one_pod_at_a_time()
    {
        var budget = _manifest.OfType<V1PodDisruptionBudget>().Single().Spec;
        Assert.Equal("1", budget.MaxUnavailable.Value);
        Assert.Equal(Set.Spec.Template.Metadata.Labels, budget.Selector.MatchLabels);
    }

    [Fact]
    public void The_grace_period_is_longer_than_a_shutdown()
    {
        var afterSigterm = Set.Spec.Template.Spec.TerminationGracePeriodSeconds - Container.Lifecycle.PreStop.Sleep.Seconds;

        // ActorUdp's waits, and the phases of Akka's shutdown.
        Assert.True(afterSigterm > (afterSigterm / 3.0) + 50);
        Assert.DoesNotContain(Container.Env, variable => variable.Name == "ActorUdp__GracePeriod");
        Assert.Contains("50 s for `akka.coordinated-shutdown`", _document, StringComparison.Ordinal);
    }

    [Fact]
    public void The_liveness_probe_waits_longer_for_a_busy_pod_than_the_cluster()
    {
        // With the defaults of Kubernetes. The first probe may fail at once.
        var seconds = ((Container.LivenessProbe.FailureThreshold ?? 3) - 1) * (Container.LivenessProbe.PeriodSeconds ?? 10);

        Assert.True(seconds > 60, $"It waits {seconds} s.");
        Assert.Contains("`busy-node-patience = 60 s`", _document, StringComparison.Ordinal);
    }

    [Fact]
    public void Updates_do_not_conflict_with_the_next_apply() =>
        Assert.Contains("apply the file again. Avoid `kubectl set image`", _document, StringComparison.Ordinal);

    [PodFact]
    public async Task A_rolling_update_gives_pods_new_addresses_loses_no_request_and_runs_no_entity_twice()
    {
        using var network = new PodNetwork();
        Assert.Equal("Parallel", Set.Spec.PodManagementPolicy);
        var pods = await Task.WhenAll(Enumerable.Range(0, Set.Spec.Replicas!.Value).Select(
            i => Pod.StartAsync(network, Container, $"{Set.Metadata.Name}-{i}")));
        var clients = new Clients(network, pods);
        await clients.AnswersAsync(100);
        network.Warnings.Clear(); // Pods that start before others can't reach them yet.
        for (var i = pods.Length - 1; i >= 0; i--)
        {
            await clients.AnswersAsync(100);
            Assert.Equal(0, await clients.CountDuplicatesAsync());
            var old = pods[i];
            pods[i] = null!;
            await old.StopAsync();
            pods[i] = await Pod.StartAsync(network, Container, old.Name);
        }
        await clients.AnswersAsync(100);
        Assert.Equal(0, await clients.CountDuplicatesAsync());
        Assert.Equal(["shop-0"], network.Founders);

        output.WriteLine(await clients.StopAsync());
        Assert.Equal(0, clients.Lost);

        // On a busy machine, nodes answer late and log that.
        output.WriteLine(string.Join('\n', network.Warnings));
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Readme.Repository, file)).ReplaceLineEndings("\n");

    private static string[] Blocks(string language) =>
        [.. _document.Split($"```{language}\n")[1..].Select(block => block.Split("```")[0])];
}
