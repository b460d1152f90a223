using System.Diagnostics;
using System.Reflection;
using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Counts the failures of actors and the dropped messages that Akka publishes. It only keeps types, because the text of an
/// exception may contain data. It has no mailbox, which a flood of failures could fill. Thread-safe.
/// </summary>
internal sealed class AkkaReports(LocalNode local, Labels labels) : MinimalActorRef
{
    // An actor that fails once or twice has recovered, as Akka intends.
    private const int LeastFailures = 3;

    private readonly RecentCases<(string Actors, Type Exception)> _failures = new(local.Clock);
    private readonly RecentCases<(string Recipient, Type Message)> _dropped = new(local.Clock);

    public override ActorPath Path { get; } = local.Provider.RootPath / "actor-udp-reports";

    public override IActorRefProvider Provider => local.System.Provider;

    public void Subscribe()
    {
        foreach (var type in (Type[])[typeof(Error), typeof(Warning), typeof(Dropped), typeof(DeadLetter)])
            local.System.EventStream.Subscribe(this, type);
    }

    public IEnumerable<Problem> Problems()
    {
        foreach (var ((actors, exception), count) in _failures.Read().Where(one => one.Count >= LeastFailures))
        {
            yield return Problem.Warning(
                NodeProblemKind.ActorsFail, $"Actors of {actors}: {count} failures with {exception.Name}.");
        }
        foreach (var ((recipient, type), count) in _dropped.Read())
        {
            var text = $"Messages of type {ShortText.Of(type)}: {count} dropped by {recipient}.";
            yield return Problem.Note(NodeProblemKind.MessagesDiscarded, text) with { Section = Sections.AkkaDrops };
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case LogEvent { Cause: { } cause, LogSource: { } source } line when IsFailure(line):
                OnFailure(source, cause);
                break;

            // A shard whose buffer is full wraps it in a dead letter.
            case DeadLetter { Message: Dropped dropped }:
                TellInternal(dropped, sender);
                break;
            case Dropped { Message: { } content, Recipient: { } recipient }:
                OnDropped(Labels.TypeOf(content), recipient);
                break;

            // The region's buffer is full, for example. Other dead letters are common in a healthy application.
            case DeadLetter { Message: { } content } letter
                when TracedSender.Remove(letter.Sender) is ActorRefWithCell region && labels.IsRegion(region):
                OnDropped(Labels.TypeOf(content), region);
                break;
        }
    }

    private static bool IsFailure(LogEvent line)
    {
        if (line.LogClass is not { } writer)
            return false;
        if (writer.IsAssignableTo(typeof(SupervisorStrategy)))
            return true;

        // If a journal fails, Akka logs that in the name of the actor, and stops it.
        // The actor's own code logs what it has handled.
        return line is Error && ActorInternals.IsPersistent(writer) && IsLoggedByAkka();
    }

    // Akka publishes a line on the thread that logs it.
    private static bool IsLoggedByAkka()
    {
        Assembly?[] publishers = [null, typeof(AkkaReports).Assembly, typeof(ActorSystem).Assembly, typeof(object).Assembly];
        var callers = new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType);
        var writer = callers.FirstOrDefault(type => !publishers.Contains(type?.Assembly));
        return writer is not null && !ActorInternals.IsOfApplication(writer);
    }

    private void OnFailure(string source, Exception cause)
    {
        if (!ActorPath.TryParse(source.Trim('[', ']'), out var actor))
            return;
        var path = actor.ToStringWithoutAddress();
        if (labels.IsSharded(path) || actor.Elements is ["user", ..])
            _failures.Add((labels.OfRecipient(path), Unwrap(cause).GetType()));
    }

    private void OnDropped(Type type, IActorRef recipient)
    {
        if (ActorInternals.IsOfApplication(type))
            _dropped.Add((labels.OfRecipient(recipient), type));
    }

    private static Exception Unwrap(Exception cause) =>
        cause is (AkkaException or AggregateException or TypeLoadException
            or TargetInvocationException) and { InnerException: { } inner }
            ? Unwrap(inner)
            : cause;
}
