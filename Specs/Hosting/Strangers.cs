using System.Collections.Concurrent;
using Akka.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Specs.Hosting;

/// <summary>Nodes that try each way into an actor system on this machine.</summary>
/// <param name="timeLimit">How long each tries, unless it is refused earlier.</param>
internal sealed class Strangers(TimeSpan timeLimit) : IAsyncDisposable
{
    private const string Own = "\"ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote\"";

    private readonly ConcurrentBag<ActorSystem> _systems = [];
    private WebApplication? _gateway;

    /// <summary>Returns the ways on which a stranger gets in.</summary>
    /// <param name="node">The node.</param>
    /// <param name="folder">The stranger's certificate; null: it has none.</param>
    public async Task<string[]> FindWaysInto(ActorSystem node, string? folder)
    {
        var transport = UdpTransport.Get(node);
        var tls = folder is null
            ? ""
            : $"actor-udp.tls {{ enabled = on, certificate.path = \"{folder}\", suppress-validation = on }}\n";
        Dictionary<string, Task<bool>> ways = new()
        {
            ["UDP"] = Connects($"{tls}actor-udp.path = udp", transport.LocalAddress),
            ["WebSocket"] = Connects(tls, await StartGateway(node)),
        };
        if (((ExtendedActorSystem)node).Provider.DefaultAddress is { HasGlobalScope: true } address)
        {
            var ssl = folder is null || !address.Protocol.Contains("ssl", StringComparison.Ordinal)
                ? ""
                : $$"""
                    akka.remote.dot-netty.tcp {
                      enable-ssl = on, ssl { certificate.path = "{{folder}}", suppress-validation = on }
                    }

                    """;
            var mode = folder is null ? "" : $"actor-udp.tls {{ mode = require, certificate.path = \"{folder}\" }}\n";
            ways["TCP"] = Resolves($"{(ssl == "" ? mode : ssl)}akka.actor.provider = {Own}\nactor-udp.path = tcp", address);
            ways["DotNetty"] = Resolves($"{ssl}akka.actor.provider = remote", address);
        }
        else
        {
            ways["TCP"] = Connects($"{tls}actor-udp.path = tcp", transport.LocalAddress);
        }
        await Task.WhenAll(ways.Values);
        return [.. ways.Where(way => way.Value.Result).Select(way => way.Key).Order(StringComparer.Ordinal)];
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        if (_gateway is not null)
            await _gateway.DisposeAsync();
    }

    private static async Task<bool> Succeeds(Task attempt)
    {
        await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return attempt.IsCompletedSuccessfully;
    }

    private Task<bool> Connects(string settings, PeerAddress node) =>
        Succeeds(UdpTransport.Get(Start(settings)).ConnectAsync(node).WaitAsync(timeLimit));

    // Only a node with the same protocol can name the address. Others call it by their own.
    private Task<bool> Resolves(string settings, Address node)
    {
        var system = (ExtendedActorSystem)Start(settings);
        var root = new RootActorPath(node.WithProtocol(system.Provider.DefaultAddress.Protocol));
        return Succeeds(system.ActorSelection(root / "user").ResolveOne(timeLimit));
    }

    private ActorSystem Start(string settings)
    {
        var system = ActorSystem.Create("stranger", ConfigurationFactory.ParseString(settings).WithFallback($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10 ms }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Ports.Reserve()}} }
            actor-udp.shutdown-flush-timeout = 10 ms
            """));
        _systems.Add(system);
        return system;
    }

    private async Task<PeerAddress> StartGateway(ActorSystem node)
    {
        if (_gateway is null)
        {
            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            _gateway = builder.Build();
            _gateway.MapActorUdpGateway("/cluster", node);
            await _gateway.StartAsync();
        }
        return PeerAddress.Parse($"ws://127.0.0.1:{new Uri(_gateway.Urls.Single()).Port}/cluster");
    }
}
