using System.Reflection;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Traces;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Checks an entry of <see cref="TraceInternals"/>. It is here because Specs/Remote lacks Akka.Streams.</summary>
public sealed class StreamsNamespaceSpec
{
    [Fact]
    public void Traces_end_in_the_actors_of_Akka_Streams()
    {
        Type[] actors = [.. Assembly.Load(AkkaEntry.Streams).GetTypes().Where(type => type.IsSubclassOf(typeof(ActorBase)))];

        Assert.NotEmpty(actors);
        Assert.All(actors, actor => Assert.Equal(ActorRole.End, ActorRoles.Of(actor)));
    }
}
