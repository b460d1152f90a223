using System.Diagnostics;
using ActorUdp.Cli.Processes;
using ActorUdp.Harness;
using k8s.Models;

namespace ActorUdp.Specs.Samples;

/// <summary>A process with the environment variables that Kubernetes gives a container.</summary>
internal sealed class Pod(string name, PodNetwork network, string networkNamespace, ProcessStartInfo start)
    : NodeProcess(name, start, LogReader(name, network), isText: true)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(5);

    // Akka says this for some messages to actors that are moving.
    private const string Dropped = "during hand off to avoid re-ordering";

    /// <summary>Where it answers requests of <see cref="PodNetwork.NewClient"/>.</summary>
    public Uri Address => new($"http://{networkNamespace}");

    /// <summary>The variables of a container, after Kubernetes has replaced the names of others in them.</summary>
    public static Dictionary<string, string> Environment(V1Container container, string pod)
    {
        Dictionary<string, string> variables = [];
        foreach (var variable in container.Env)
        {
            Assert.True(variable.Value is not null || variable.ValueFrom.FieldRef.FieldPath == "metadata.name");
            variables[variable.Name] = variables.Aggregate(
                variable.Value ?? pod, (text, other) => text.Replace($"$({other.Key})", other.Value, StringComparison.Ordinal));
        }
        return variables;
    }

    /// <summary>Starts the program, and waits until its readiness probe succeeds.</summary>
    public static async Task<Pod> StartAsync(PodNetwork network, V1Container container, string name)
    {
        var variables = Environment(container, name);
        (var networkNamespace, var address) = network.Add();
        var program = Path.Combine(AppContext.BaseDirectory, "ActorUdp.Samples.Kubernetes.dll");
        var start = new ProcessStartInfo(
            "ip",
            [
                "netns", "exec", networkNamespace, "unshare", "--mount", "--uts", "sh", "-c",
                "mount --bind \"$0\" /etc/hosts && hostname \"$1\" && exec dotnet \"$2\"", network.Hosts, name, program,
            ])
        {
            WorkingDirectory = AppContext.BaseDirectory,
        };
        foreach ((var key, var value) in variables)
            start.Environment[key] = value == $"{container.VolumeMounts?[0].MountPath}/secret" ? network.SecretFile : value;

        // Otherwise, ASP.NET Core logs four messages for each request.
        start.Environment["Logging__LogLevel__Microsoft"] = "Warning";
        start.Environment["ASPNETCORE_URLS"] = $"http://unix:{network.SocketOf(networkNamespace)}";
        var pod = new Pod(name, network, networkNamespace, start);
        network.Processes.Add(pod);
        await network.SetAddressAsync(variables["Akka__Remote__PublicHostName"], address);
        await pod.IsReadyAsync(container.ReadinessProbe.HttpGet.Path);
        return pod;
    }

    /// <summary>Stops the program as Kubernetes does, and waits until it has ended.</summary>
    public async Task StopAsync()
    {
        Terminate();
        await WaitForExitAsync(_timeout);

        // Nobody answers at its address any more.
        NetworkNamespaces.Delete(networkNamespace).Run();
    }

    private static Func<ProcessEvent, bool> LogReader(string name, PodNetwork network)
    {
        // The first line of a message has its level, and the others are indented.
        var level = "";
        return said =>
        {
            var text = said.Text("line");
            if (!text.StartsWith(' '))
                level = text;
            else if (level.Split(':')[0] is "warn" or "fail" or "crit" && !text.Contains(Dropped, StringComparison.Ordinal))
                network.Warnings.Enqueue($"{name}: {text.Trim()}");
            else if (text.Contains("forming a new cluster", StringComparison.Ordinal))
                network.Founders.Enqueue(name);
            return true;
        };
    }

    private async Task IsReadyAsync(string path)
    {
        using var client = network.NewClient();
        using var timeout = new CancellationTokenSource(_timeout);
        while (true)
        {
            try
            {
                if ((await client.GetAsync(new Uri(Address, path), timeout.Token)).IsSuccessStatusCode)
                    return;
            }
            catch (HttpRequestException) when (!HasEnded)
            {
                // It doesn't listen yet.
            }
            await Task.Delay(50, timeout.Token);
        }
    }
}
