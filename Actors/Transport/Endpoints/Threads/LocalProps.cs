namespace ActorUdp.Endpoints;

/// <summary>
/// Describes actors whose arguments can't be serialized. With <c>serialize-creators = on</c>, Akka would try that with each
/// argument of <c>Props.Create</c>, and the actor wouldn't start.
/// </summary>
internal static class LocalProps
{
    /// <param name="create">Called for the first instance, and after each restart.</param>
    public static Props Of<TActor>(Func<TActor> create)
        where TActor : ActorBase => Props.CreateBy(new Producer(typeof(TActor), create));

    private sealed class Producer(Type type, Func<ActorBase> create) : IIndirectActorProducer
    {
        public Type ActorType => type;

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
        }
    }
}
