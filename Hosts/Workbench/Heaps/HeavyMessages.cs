using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using ActorUdp.Remote;
using Akka.Event;

namespace ActorUdp.Workbench.Heaps;

/// <summary>Single messages that strain the heap of their sender.</summary>
internal static class HeavyMessages
{
    private const int Lists = 40;

    /// <summary>Sends a small message that grows without an end in a format that copies its shared lists.</summary>
    /// <param name="format">json, fast or hyperion.</param>
    /// <returns>The warning about it, and whether this process has run out of memory meanwhile.</returns>
    public static async Task<JsonObject> SendSharedListsAsync(string format)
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

    /// <summary>Returns by how many bytes the heap has grown when Newtonsoft has written a text of this length.</summary>
    public static JsonObject WriteText(int length)
    {
        using var system = Start("json");
        var json = (AkkaJsonSerializer)system.Serialization.FindSerializerForType(typeof(Tree));
        var message = new Tree([new string('x', length)]);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        Write();
        var kept = GC.GetTotalMemory(forceFullCollection: true) - before;
        GC.KeepAlive(message);
        return new() { ["kept"] = kept };

        [MethodImpl(MethodImplOptions.NoInlining)]
        void Write() => json.Write(message).Dispose();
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

/// <summary>The message of <see cref="HeavyMessages"/>.</summary>
public sealed record Tree(List<object> Branches);
