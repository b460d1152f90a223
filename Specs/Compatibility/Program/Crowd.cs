using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>
/// Starts children that each talk to an actor of another node, and stop. They are so many that their numbers are assigned again.
/// Answers how many have got a message for another one.
/// </summary>
internal sealed class Crowd : ReceiveActor
{
    private const int Children = 2_000, AtOnce = 100, Messages = 8;

    private IActorRef _caller = ActorRefs.Nobody;
    private int _started, _ended, _wrong;

    public Crowd(IActorRef echo)
    {
        Receive<string>(_ =>
        {
            _caller = Sender;
            while (_started < AtOnce)
                StartChild(echo);
        });
        Receive<bool>(isRight =>
        {
            _wrong += isRight ? 0 : 1;
            if (_started < Children)
                StartChild(echo);
            if (++_ended == Children)
                _caller.Tell(_wrong);
        });
    }

    // Only Akka's parser may read a name with a dot.
    private void StartChild(IActorRef echo) =>
        Context.ActorOf(Props.Create(() => new Child(echo)), $"child{(_started % 2 == 0 ? '-' : '.')}{_started++}");

    private sealed class Child : ReceiveActor
    {
        public Child(IActorRef echo)
        {
            var left = Messages;
            echo.Tell(Self.Path.Name);
            Receive<string>(name =>
            {
                if (name == Self.Path.Name && --left > 0)
                {
                    echo.Tell(name);
                    return;
                }
                Context.Parent.Tell(left == 0);
                Context.Stop(Self);
            });
        }
    }
}
