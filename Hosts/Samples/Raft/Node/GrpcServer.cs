using System.Net;
using Kahuna;
using Kahuna.Communication.External.Grpc;
using Kahuna.Server.Communication;
using Kahuna.Server.Configuration;
using Kommander.Communication.Grpc;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>The engine's own transport: HTTP/2 without TLS.</summary>
internal static class GrpcServer
{
    public const string Scheme = "http://";

    public static async Task<WebApplication> StartAsync(int port, EmbeddedKahunaNode node, KahunaConfiguration configuration)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(
            options => options.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddKommanderGrpc();
        builder.Services.AddNodeTransportGate();
        builder.Services.AddSingleton(node.Raft);
        builder.Services.AddSingleton(node.Kahuna);
        builder.Services.AddSingleton(configuration);
        var server = builder.Build();
        server.MapGrpcRaftRoutes();
        server.MapGrpcKahunaRoutes();
        await server.StartAsync();
        return server;
    }
}
