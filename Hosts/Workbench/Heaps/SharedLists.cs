using System.Text.Json.Nodes;
using Akka.Event;

namespace ActorUdp.Workbench.Heaps;

/// <summary>Sends a small message that grows without an end in a format that copies its shared lists.</summary>
internal static class SharedLists
{
    private const int Lists = 40;

    /// <summary>Returns the warning about that message, and whether this process has run out of memory meanwhile.</summary>
    /// <param name="format">json, fast or hyperion.</param>
    public static async Task<JsonObject> SendAsync(string format)
    {
        var hasRunOut = false;
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) => hasRunOut |= thrown.Exception is OutOfMemoryException;
        using var sender = Start(format);
        using var receiver = Start(format);
        receiver.ActorOf(Props.Create(() => new Responder()), "responder");
        var responder = await sender.ActorSelection($"{receiver.Provider.DefaultAddress}/user/responder")
            .ResolveOne(TimeSpan.FromSeconds(60));

        // After so many messages, JSON has compiled code, and the nodes have agreed on a format.
        for (var i = 0; i < 500; i++)
            await responder.Ask(new Tree(["leaf"]));
        var warning = new TaskCompletionSource<string>();
        sender.EventStream.Subscribe(sender.ActorOf(Props.Create(() => new Listener(warning))), typeof(Warning));
        List<object> lists = [new string('x', 100)];
        for (var i = 1; i < Lists; i++)
            lists = [lists, lists];

        responder.Tell(new Tree(lists));
        await responder.Ask(new Tree(["leaf"]));
        return new() { ["warning"] = await warning.Task, ["hasRunOut"] = hasRunOut };
    }

    private static ExtendedActorSystem Start(string format)
    {
        var tree = $"\"{typeof(Tree).FullName}, {typeof(Tree).Assembly.GetName().Name}\"";
        var settings = format switch
        {
            "fast" => $"actor-udp.fast-messages = [{tree}]",
            "hyperion" => $$"""
                akka.actor {
                  serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
                  serialization-bindings { {{tree}} = hyperion }
                  serialization-settings.hyperion.preserve-object-references = false
                }
                """,
            _ => "",
        };
        return (ExtendedActorSystem)ActorSystem.Create("heaps", $$"""
            akka {
              loglevel = WARNING, log-dead-letters = off, coordinated-shutdown.run-by-clr-shutdown-hook = off
              actor.provider = "ActorUdp.Remote.UdpRemoteActorRefProvider, ActorUdp.Remote"
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            }
            {{settings}}
            """);
    }

    private sealed class Responder : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(new Receipt());
    }

    private sealed class Listener(TaskCompletionSource<string> warning) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if ($"{message}".Contains("isn't delivered", StringComparison.Ordinal))
                warning.TrySetResult($"{message}");
        }
    }
}

/// <summary>The message of <see cref="SharedLists"/>.</summary>
public sealed record Tree(List<object> Branches);
