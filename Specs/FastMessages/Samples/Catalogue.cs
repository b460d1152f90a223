namespace ActorUdp.Specs.FastMessages.Samples;

/// <summary>
/// Messages as applications write them. Each process that calls <see cref="Create"/> gets equal ones, so that a receiver knows
/// what was sent.
/// </summary>
internal static class Catalogue
{
    /// <summary>The selection of all types, without those that are only members.</summary>
    public const string Setting = """
        actor-udp.fast-messages = ["ActorUdp.Specs.FastMessages.Samples.*, ActorUdp.Specs.FastMessages", "ActorUdp.Specs.FastMessages.FSharp"]
        """;

    /// <param name="actor">An actor that messages refer to.</param>
    public static IReadOnlyList<Sample> Create(IActorRef actor)
    {
        object[] messages =
        [
            .. RecordSamples.Create(),
            .. InitialValueSamples.Create(),
            .. ClassSamples.Create(),
            .. InheritanceSamples.Create(),
            .. StateSamples.Create(),
            .. CollectionSamples.Create(),
            .. FilledCollectionSamples.Create(),
            .. AnySamples.Create(),
            .. ValueSamples.Create(),
            .. AttributeSamples.Create(),
            .. ReferenceSamples.Create(),
            .. ActorSamples.Create(actor),
            .. PackedSamples.Create(actor),
            .. FSharp.Samples.Create(actor),
        ];
        return [.. messages.GroupBy(message => message.GetType()).SelectMany(group =>
            group.Select((message, i) => new Sample(message, i + 1)))];
    }
}

/// <summary>A message of the catalogue.</summary>
/// <param name="Message">The message.</param>
/// <param name="Number">Distinguishes messages of one type.</param>
internal sealed record Sample(object Message, int Number)
{
    public string Name =>
        $"{Message.GetType().ToString().Replace($"{typeof(Sample).Namespace}.", "", StringComparison.Ordinal)} {Number}";
}

/// <summary>
/// Implemented by messages that change on the way, because of their own attributes or methods. They arrive as over DotNetty,
/// whatever carries them.
/// </summary>
public interface ILikeDotNetty;

/// <summary>Implemented by messages whose public members arrive, unlike over DotNetty, and whose private state doesn't.</summary>
public interface IPartlyPrivate
{
    object WithoutPrivateState();
}
