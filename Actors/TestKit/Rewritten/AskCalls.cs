using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>
/// Notes each <c>Ask</c> of an application, if its network has a <see cref="RequestLog"/>. All other overloads call this one.
/// </summary>
[Replaces(typeof(Futures))]
internal static class AskCalls
{
    public static Task<T> Ask<T>(ICanTell recipient, Func<IActorRef, object> create, TimeSpan? timeout, CancellationToken token)
    {
        if (NodeProcess.Current is not { Requests: { } log } process)
            return recipient.Ask<T>(create, timeout, token);
        object? message = null;
        var answer = recipient.Ask<T>(sender => message = create(sender), timeout, token);
        var type = WrappedMessage.Unwrap(message!)?.GetType() ?? typeof(object);

        // A client has no actor system, so Akka asks nothing there.
        var isOfApplication = process.System is null || Discards.IsOfApplication(type);
        if (isOfApplication && log.Begin($"Ask {type.Name}", process) is { } request)
        {
            answer.ContinueWith(
                _ => End(request, answer),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }
        return answer;
    }

    private static void End(Request request, Task answer)
    {
        if (answer.IsCanceled)
            request.Fail("its caller has cancelled it");
        else if (answer.Exception is { } thrown)
            request.Fail(thrown.GetBaseException());
        else
            request.Answer();
    }
}
