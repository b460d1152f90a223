using Akka.Actor.Setup;
using Akka.Event;

namespace ActorUdp.Specs.FastMessages.Depth;

public enum Format
{
    Json,
    Fast,
    Hyperion,
    AkkasHyperion,
    Protobuf,
}

/// <summary>Two nodes that send a <see cref="Tangle"/> in one format.</summary>
internal sealed class FormatPair : IAsyncDisposable
{
    private const string Akkas = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion";

    public FormatPair(Format format, string settings = "", params Setup[] setups)
    {
        Sender = Node.StartWithOwnJson($"{SettingsOf(format)}\n{settings}", setups);
        Receiver = Node.StartWithOwnJson($"{SettingsOf(format)}\n{settings}", setups);
        Warnings = Sender.Probe();
        Sender.System.EventStream.Subscribe(Warnings, typeof(Warning));
    }

    public Node Sender { get; }

    public Node Receiver { get; }

    private TestProbe Warnings { get; }

    /// <summary>Returns what arrives, or the report of its loss. A later message must arrive.</summary>
    public async Task<object> Send(object message)
    {
        var outcome = await Sender.Send(Receiver, message);
        Assert.Equal("next", await Sender.Send(Receiver, "next"));
        return outcome;
    }

    /// <summary>Sends a message that must be refused, and returns what the node that has refused it says.</summary>
    public async Task<string> Refusal(object message)
    {
        var outcome = await Send(message);
        if (outcome is MessageDropped dropped)
            return dropped.Detail;
        Assert.True(outcome is DeadLetter, $"{outcome.GetType()} has arrived.");
        var warning = await Warnings.FishForMessageAsync<Warning>(
            warning => $"{warning.Message}".Contains("isn't delivered", StringComparison.Ordinal), Node.Timeout);
        return $"{warning.Message} {warning.Cause?.Message}";
    }

    public async ValueTask DisposeAsync()
    {
        await Sender.DisposeAsync();
        await Receiver.DisposeAsync();
    }

    private static string SettingsOf(Format format) => format switch
    {
        Format.Fast => Node.Fast,
        Format.AkkasHyperion => Binding(Akkas),
        Format.Hyperion => $"""
            {Binding("ActorUdp.Hyperion.AllowListHyperionSerializer, ActorUdp.Hyperion")}
            akka.actor.serialization-settings.hyperion.allowed-types = [
              {NameOf<Tangle>()}, {NameOf<Knot>()}, {NameOf<Pearl>()}, {NameOf<Strand>()}]
            """,
        _ => "",
    };

    private static string Binding(string serializer) => $$"""
        akka.actor.serializers.hyperion = "{{serializer}}"
        akka.actor.serialization-bindings { {{NameOf<Tangle>()}} = hyperion }
        """;

    private static string NameOf<T>() => $"\"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}\"";
}
