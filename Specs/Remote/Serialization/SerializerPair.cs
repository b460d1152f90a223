using System.Text;
using ActorUdp.Json;
using ActorUdp.Remote;
using Akka.Actor.Setup;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Akka's default serializer and the one that replaces it, with the same settings.</summary>
internal sealed class SerializerPair : IDisposable
{
    private readonly IActorRef[] _actors;

    /// <param name="settings">HOCON for <c>akka.actor.serialization-settings.json</c>.</param>
    /// <param name="setup">Changes Newtonsoft's settings.</param>
    /// <param name="usesBeforeCompiling">How many messages with a type Newtonsoft handles before code for it is compiled.</param>
    public SerializerPair(string settings = "", NewtonSoftJsonSerializerSetup? setup = null, int usesBeforeCompiling = 0)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.actor.serialization-settings.json { {{settings}} }
            """);
        var start = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        System = (ExtendedActorSystem)ActorSystem.Create("json", setup is null ? start : start.And(setup));
        _actors = [System.ActorOf(Props.Create(() => new RemoteNode.EchoActor()), "echo"), System.DeadLetters, ActorRefs.Nobody];
        var section = System.Settings.Config.GetConfig("akka.actor.serialization-settings.json");
        var common = NewtonSoftJsonSerializerSettings.Create(section);
        var akkas = new NewtonSoftJsonSerializer(System, common);

        // Damaged messages would end the process.
        NumberConverter.Add(akkas, System);
        Akkas = akkas;
        Ours = new AkkaJsonSerializer(System, common, usesBeforeCompiling, compilesAtOnce: true);
    }

    public ExtendedActorSystem System { get; }

    public Serializer Akkas { get; }

    public Serializer Ours { get; }

    public void Dispose() => System.Terminate().Wait();

    /// <summary>Fails unless both write the same bytes for a generated message, or throw the same exception.</summary>
    public void CompareBytes(int seed) =>
        AssertSame(
            seed, Message(seed).GetType(), () => Akkas.ToBinary(Message(seed)),
            () => Ours.ToBinary(Message(seed)), Encoding.UTF8.GetString);

    /// <summary>Fails unless both read the same object from bytes, or throw the same exception.</summary>
    public void CompareResults(int seed, byte[] bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        AssertSame(seed, text, () => Akkas.FromBinary(bytes, null!), () => Ours.FromBinary(bytes, null!), ObjectText.Of);

        // Reading without an array shares most of that code, so a part of the messages is enough.
        if (seed % 4 == 0)
        {
            AssertSame(
                seed, text, () => Akkas.FromBinary(bytes, null!), () => ((AkkaJsonSerializer)Ours).Read(bytes), ObjectText.Of);
        }
    }

    /// <summary>Returns the bytes of a generated message; null: it can't be serialized.</summary>
    public byte[]? TrySerialize(int seed)
    {
        try
        {
            // Newtonsoft reads an ArrayList in another way after it has written one.
            Ours.ToBinary(Message(seed));
            return Akkas.ToBinary(Message(seed));
        }
        catch (Exception)
        {
            return null;
        }
    }

    // Serializing may change a message.
    public object Message(int seed) => new JsonGenerator(seed, _actors).Message();

    /// <summary>Fails unless both have the same result or exception, and make the same calls.</summary>
    public static void AssertSame<T>(int seed, object message, Func<T> akka, Func<T> ours, Func<T, string> describe)
    {
        var expected = Describe(akka, describe);
        var actual = Describe(ours, describe);
        var same = expected.AsSpan().CommonPrefixLength(actual);
        Assert.True(expected == actual, $"seed {seed}\nAkka: {Near(expected)}\nours: {Near(actual)}\n{message}");

        string Near(string text) => text[Math.Max(0, same - 200)..Math.Min(text.Length, same + 200)];
    }

    private static string Describe<T>(Func<T> run, Func<T, string> describe)
    {
        T result;
        Calls.Take();
        try
        {
            result = run();
        }
        catch (Exception e)
        {
            return $"{e.GetType()} {e.Message}, calls: {Calls.Take()}";
        }
        var calls = Calls.Take();
        return $"{describe(result)}, calls: {calls}";
    }
}
