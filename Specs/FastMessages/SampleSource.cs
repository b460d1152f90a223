using ActorUdp.Specs.FastMessages.Samples;
using Akka.Serialization;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Sends the catalogue to the <see cref="SampleSink"/> of another node.</summary>
internal sealed class SampleSource
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _subject;

    /// <param name="system">The node of the sender.</param>
    public SampleSource(ActorSystem system)
    {
        _system = (ExtendedActorSystem)system;
        _subject = system.ActorOf(Props.Create(() => new Subject()), "subject");
        Samples = Catalogue.Create(_subject);
    }

    public IReadOnlyList<Sample> Samples { get; }

    /// <summary>Akka's own serializer for messages without another one.</summary>
    public static NewtonSoftJsonSerializer DotNettySerializer(ActorSystem system) =>
        new((ExtendedActorSystem)system, system.Settings.Config.GetConfig("akka.actor.serialization-settings.json"));

    /// <summary>Waits until a new process answers, and tells it what DotNetty would send.</summary>
    /// <param name="node">Its address.</param>
    public async Task<IActorRef> ConnectAsync(string node)
    {
        var sink = await FindAsync(_system.ActorSelection($"{node}/user/{SampleSink.Name}"));
        var serializer = DotNettySerializer(_system);
        for (var i = 0; i < Samples.Count; i++)
            sink.Tell((byte[])[.. BitConverter.GetBytes(i), .. Write(Samples[i].Message)], _subject);
        return sink;

        byte[] Write(object message)
        {
            try
            {
                return Serialization.WithTransport(_system, () => serializer.ToBinary(message));
            }
            catch (Exception)
            {
                // DotNetty can't send it.
                return [];
            }
        }
    }

    /// <summary>Sends all samples once, and waits until the sink has reported them.</summary>
    /// <param name="sink">The sink.</param>
    /// <param name="round">How often they were sent before.</param>
    public async Task SendAsync(IActorRef sink, int round)
    {
        for (var i = 0; i < Samples.Count; i++)
        {
            sink.Tell($"{SampleSink.Next}{i},{round}", _subject);
            sink.Tell(Samples[i].Message, _subject);
        }
        await sink.Ask<string>(SampleSink.End, _timeout);
    }

    /// <summary>
    /// After a restart of the node, the first message may be lost together with the connection to the earlier process.
    /// </summary>
    private static async Task<IActorRef> FindAsync(ActorSelection selection)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (true)
        {
            try
            {
                return await selection.ResolveOne(TimeSpan.FromSeconds(1), timeout.Token);
            }
            catch (ActorNotFoundException) when (!timeout.IsCancellationRequested)
            {
                // Asks again.
            }
        }
    }

    /// <summary>Samples refer to it.</summary>
    private sealed class Subject : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
