using System.Globalization;
using System.Text.Json;
using ActorUdp.Specs.FastMessages.Samples;

namespace ActorUdp.Specs.FastMessages;

/// <summary>The program that <see cref="SamplesSpec"/> starts. It ends with its standard input.</summary>
internal static class SampleProgram
{
    public const string Listening = "listening on ";
    public const string Report = "report ";
    public const string Done = "done";

    /// <summary>Starts a node that accepts and sends all samples as fast messages.</summary>
    /// <param name="port">The port; 0: any.</param>
    /// <param name="settings">More settings.</param>
    public static ActorSystem Start(int port, string settings = "") =>
        ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            {{settings}}
            {{Catalogue.Setting}}
            akka {
              loglevel = WARNING
              stdout-loglevel = WARNING
              actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }

              # Types become JSON if the receiver hasn't compiled them by then. On a busy machine, hundreds of them take long.
              remote.dot-netty.tcp.connection-timeout = 60 s
            }
            """));

    public static string AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress.ToString();

    public static async Task Main(string[] arguments)
    {
        if (arguments is [var port])
            Receive(int.Parse(port, CultureInfo.InvariantCulture));
        else
            await SendAsync();
    }

    private static void Receive(int port)
    {
        var system = Start(port);
        system.ActorOf(
            Props.Create(() => new SampleSink(arrivals => Console.WriteLine(Report + JsonSerializer.Serialize(arrivals)))),
            SampleSink.Name);
        Console.WriteLine(Listening + AddressOf(system));
        Console.In.ReadToEnd();
    }

    /// <summary>Sends the samples whenever a line names a node, the first and the last round.</summary>
    private static async Task SendAsync()
    {
        var system = Start(port: 0);
        var source = new SampleSource(system);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var parts = line.Split(' ');
            var sink = await source.ConnectAsync(parts[0]);
            for (var round = int.Parse(
                parts[1], CultureInfo.InvariantCulture); round <= int.Parse(parts[2], CultureInfo.InvariantCulture); round++)
            {
                await source.SendAsync(sink, round);
            }
            Console.WriteLine(Done);
        }

        // Writes the rest of the log.
        await system.Terminate();
    }
}
