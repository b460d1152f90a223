using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Workbench.Parity.Scenarios;
using Akka.Cluster;
using Akka.Event;

namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>What a running node does in a step.</summary>
internal static class NodeActions
{
    /// <summary>How long a failure detector or a cluster may take.</summary>
    public static readonly TimeSpan LongTimeLimit = TimeSpan.FromSeconds(40);

    private static readonly string[] _lines = ["one", "", "three"];

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    public static Task<Outcome> DoAsync(ActorSystem system, JsonObject command)
    {
        var to = (string)command["to"]!;
        var detail = (string)command["detail"]!;
        var timeLimit = TimeSpan.FromSeconds((double)command["seconds"]!);
        return Enum.Parse<Act>((string)command["act"]!) switch
        {
            Act.Ask => AskAsync(system, ActorAt(system, to, "echo"), detail, timeLimit),
            Act.Select => AskAsync(system, system.ActorSelection($"{to}/user/echo"), detail, timeLimit),
            Act.Farewell => AskAsync(system, ActorAt(system, to, "farewell"), "text", timeLimit),
            Act.Forward => ForwardAsync(system, to, (string)command["third"]!, timeLimit),
            Act.Children => AskChildrenAsync(system, to, timeLimit),
            Act.Tell =>
                TellAsync(system, ActorAt(system, to, "echo"), int.Parse(detail, CultureInfo.InvariantCulture), timeLimit),
            Act.Identify => IdentifyAsync(system, $"{to}/user/{detail}", timeLimit),
            Act.Resolve => ResolveAsync(system, $"{to}/user/{detail}", timeLimit),
            Act.Deploy => DeployAsync(system, to, timeLimit),
            Act.Watch => WatchAsync(system, to, detail, timeLimit),
            Act.Stop => StopAsync(system, detail),
            Act.Poison => PoisonAsync(system, detail),
            Act.Terminated => AwaitTerminatedAsync(system, detail),
            Act.Lose => LoseAsync(system, to, int.Parse(detail, CultureInfo.InvariantCulture), timeLimit),
            Act.Misname => MisnameAsync(system, Address.Parse(to)),
            Act.Fill => TellAsync(system, ActorAt(system, to, detail), count: 100, timeLimit),
            Act.Block => Workers.BlockAsync(system),
            Act.Employ => Workers.EmployAsync(ActorAt(system, to, "job")),
            Act.Release => Task.FromResult(Workers.Release(system)),
            Act.Wait => Workers.WaitAsync(system, () => AskAsync(system, ActorAt(system, to, "echo"), "record", timeLimit)),
            Act.Open => OpenAsync(system, to, (string)command["third"]!),
            Act.Collect => InstructClerkAsync(system, ClerkActor.Collect, timeLimit),
            Act.Answer => InstructClerkAsync(system, ClerkActor.Answer, timeLimit),
            Act.Quiz => QuizAsync(system, to, timeLimit),
            Act.Down => DownAsync(system, to),
            Act.Members => AwaitMembersAsync(system, int.Parse(detail, CultureInfo.InvariantCulture)),
            Act.Notify => NotifyAsync(system, to),
            Act.Filter => Task.FromResult(UdpFilter.Switch(system, drops: detail == "on")),
            Act.Knock => KnockAsync(system, to, timeLimit),
            Act.Peers => ReadPeersAsync(system, detail, timeLimit),
            var act => throw new ArgumentException($"A node doesn't do {act}."),
        };
    }

    /// <summary>Asks the actor of a node that answers everything.</summary>
    public static Task<Outcome> AskAsync(ActorSystem system, string address) =>
        AskAsync(system, ActorAt(system, address, "echo"), "record", LongTimeLimit);

    private static IActorRef ActorAt(ActorSystem system, string address, string name) =>
        ((ExtendedActorSystem)system).Provider.ResolveActorRef($"{address}/user/{name}");

    private static async Task<Outcome> AskAsync(ActorSystem system, ICanTell actor, string kind, TimeSpan timeLimit)
    {
        // Each question is another one, so that an answer to the wrong one is noticed.
        var number = Random.Shared.Next();
        object message = kind switch
        {
            "text" => $"Grüße, 你好 {number}",
            "number" => number,
            "bytes" => (byte[])[.. BitConverter.GetBytes(number), .. new byte[20_000]],
            _ => new Letter("order", long.MaxValue - number, new DateTime(2026, 12, 21, 8, 30, 0, DateTimeKind.Utc), _lines),
        };
        object? answer;
        if (kind == "reference")
        {
            using var reader = new Reader(system);
            actor.Tell(new LetterFrom(reader.Ref, (Letter)message), ActorRefs.NoSender);
            answer = (await reader.ReceiveAsync(timeLimit).ConfigureAwait(false) as LetterFrom)?.Letter;
        }
        else
        {
            answer = await AnswerOfAsync(actor, message, timeLimit).ConfigureAwait(false);
        }
        return answer is null ? Outcome.NotAnswered
            : message.Equals(answer) || (message is byte[] sent && answer is byte[] received && sent.SequenceEqual(received))
                ? Outcome.Best("answered")
            : Outcome.Other("answered with something else", $"{answer}");
    }

    private static async Task<object?> AnswerOfAsync(ICanTell actor, object message, TimeSpan timeLimit)
    {
        try
        {
            return await actor.Ask<object>(message, timeLimit).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static async Task<Outcome> ForwardAsync(ActorSystem system, string to, string third, TimeSpan timeLimit)
    {
        var forwarded = new Forwarded(ActorAt(system, third, "echo"), $"{Guid.NewGuid()}");
        return forwarded.Message.Equals(
            await AnswerOfAsync(ActorAt(system, to, "forwarder"), forwarded, timeLimit).ConfigureAwait(false))
            ? Outcome.Best("answered")
            : Outcome.NotAnswered;
    }

    private static Task<Outcome> OpenAsync(ActorSystem system, string to, string third)
    {
        var clerk = ActorAt(system, to, "clerk");
        for (var i = 0; i < ClerkActor.Questions; i++)
        {
            var question = $"open question {i}";
            _ = third.Length > 0
                ? AnswerOfAsync(ActorAt(system, third, "forwarder"), new Forwarded(clerk, question), LongTimeLimit)
                : AnswerOfAsync(clerk, question, LongTimeLimit);
        }
        return Task.FromResult(Outcome.Best("asked"));
    }

    private static async Task<Outcome> InstructClerkAsync(ActorSystem system, string order, TimeSpan timeLimit) =>
        await AnswerOfAsync(ActorOf(system, "clerk"), order, timeLimit).ConfigureAwait(false) is null
            ? Outcome.NotAnswered
            : Outcome.Best("done");

    /// <summary>Returns the worst outcome. A wrong answer is worse than none.</summary>
    private static async Task<Outcome> QuizAsync(ActorSystem system, string to, TimeSpan timeLimit)
    {
        var asked = Enumerable.Range(0, ClerkActor.Questions).Select(_ =>
            AskAsync(system, ActorAt(system, to, "echo"), "text", timeLimit));
        return (await Task.WhenAll(asked).ConfigureAwait(false)).MinBy(outcome =>
            (outcome.IsBest, outcome == Outcome.NotAnswered))!;
    }

    private static async Task<Outcome> AskChildrenAsync(ActorSystem system, string to, TimeSpan timeLimit)
    {
        using var reader = new Reader(system);
        system.ActorSelection($"{to}/user/parent/*").Tell("child", reader.Ref);
        for (var i = 0; i < Residents.Children; i++)
        {
            if (await reader.ReceiveAsync(timeLimit).ConfigureAwait(false) is null)
                return Outcome.Other($"{i} answers");
        }
        return Outcome.Best("all answered");
    }

    private static Task<Outcome> TellAsync(ActorSystem system, IActorRef to, int count, TimeSpan timeLimit)
    {
        var result = new TaskCompletionSource<Outcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(TellingActor.Create(to, count, timeLimit, result));
        return result.Task;
    }

    private static async Task<Outcome> IdentifyAsync(ActorSystem system, string path, TimeSpan timeLimit) =>
        await AnswerOfAsync(system.ActorSelection(path), new Identify(1), timeLimit).ConfigureAwait(false) switch
        {
            ActorIdentity { Subject: null } => Outcome.NoSuchActor,
            ActorIdentity => Outcome.Best("identified"),
            _ => Outcome.NotAnswered,
        };

    private static async Task<Outcome> ResolveAsync(ActorSystem system, string path, TimeSpan timeLimit)
    {
        try
        {
            await system.ActorSelection(path).ResolveOne(timeLimit).ConfigureAwait(false);
            return Outcome.Best("resolved");
        }
        catch (ActorNotFoundException)
        {
            return Outcome.NoSuchActor;
        }
    }

    private static async Task<Outcome> DeployAsync(ActorSystem system, string to, TimeSpan timeLimit)
    {
        var there = Deploy.None.WithScope(new RemoteScope(Address.Parse(to)));
        var actor = system.ActorOf(Props.Create<Residents.EchoActor>().WithDeploy(there));
        var answered = await AskAsync(system, actor, "record", timeLimit).ConfigureAwait(false);
        if (!answered.IsBest)
            return answered;
        try
        {
            return await actor.GracefulStop(timeLimit).ConfigureAwait(false)
                ? Outcome.Best("answered and stopped")
                : Outcome.Other("not stopped");
        }
        catch (TaskCanceledException)
        {
            return Outcome.Other("not stopped");
        }
    }

    private static async Task<Outcome> WatchAsync(ActorSystem system, string to, string name, TimeSpan timeLimit)
    {
        var watcher = ActorOf(system, "watcher");
        if (await AnswerOfAsync(ActorAt(system, to, "maker"), new Make(name, watcher), timeLimit)
            .ConfigureAwait(false) is not IActorRef actor)
        {
            return Outcome.NotAnswered;
        }
        await watcher.Ask<string>(actor).ConfigureAwait(false);

        // Messages arrive in order, so the other node has received the previous ones when it answers.
        return await IdentifyAsync(system, $"{to}/user/maker/{name}", timeLimit).ConfigureAwait(false);
    }

    private static Task<Outcome> StopAsync(ActorSystem system, string name)
    {
        system.ActorSelection($"/user/maker/{name}").Tell("stop");
        return Task.FromResult(Outcome.Best("told to stop"));
    }

    private static async Task<Outcome> PoisonAsync(ActorSystem system, string name)
    {
        var answer = await ActorOf(system, "watcher").Ask<string>(new WatchingActor.Poison(name)).ConfigureAwait(false);
        return answer == name ? Outcome.Best("told to stop") : Outcome.Other(answer);
    }

    private static async Task<Outcome> AwaitTerminatedAsync(ActorSystem system, string name)
    {
        try
        {
            var words = await ActorOf(system, "watcher")
                .Ask<object>(new WatchingActor.WhenTerminated(name), LongTimeLimit).ConfigureAwait(false);
            return words is int ? Outcome.Best($"Terminated after {words} last words") : Outcome.Other("isn't watched");
        }
        catch (AskTimeoutException)
        {
            return Outcome.Other("no Terminated");
        }
    }

    private static async Task<Outcome> LoseAsync(ActorSystem system, string to, int count, TimeSpan timeLimit)
    {
        using var reader = new Reader(system);
        system.EventStream.Subscribe(reader.Ref, typeof(DeadLetter));
        var text = Guid.NewGuid().ToString();
        for (var i = 0; i < count; i++)
            ActorAt(system, to, "echo").Tell(new Lost(text));
        var letters = 0;
        while (letters < count && await reader.ReceiveAsync(timeLimit).ConfigureAwait(false) is DeadLetter letter)
            letters += letter.Message is Lost lost && lost.Text == text ? 1 : 0;
        return Outcome.Other(
            letters == count ? "all are dead letters" : letters == 0 ? "no dead letters" : "some are dead letters");
    }

    private static Task<Outcome> MisnameAsync(ActorSystem system, Address node)
    {
        ActorAt(system, $"{node.WithHost(VisitDraw.SecondNameOf(node.Host))}", "echo").Tell("for nobody");
        return Task.FromResult(Outcome.Best("sent"));
    }

    private static Task<Outcome> NotifyAsync(ActorSystem system, string to)
    {
        ActorAt(system, to, "sink").Tell("news", ActorRefs.NoSender);
        return Task.FromResult(Outcome.Best("sent"));
    }

    private static async Task<Outcome> KnockAsync(ActorSystem system, string closed, TimeSpan timeLimit)
    {
        await ResolveAsync(system, $"{closed}/user/echo", timeLimit).ConfigureAwait(false);
        return await AwaitTableAsync(system, new PeerTable.HasFailed(Address.Parse(closed)), true, timeLimit)
            .ConfigureAwait(false)
            ? Outcome.Best("an error event")
            : Outcome.Other("no error event");
    }

    private static async Task<Outcome> ReadPeersAsync(ActorSystem system, string truth, TimeSpan timeLimit)
    {
        await AwaitTableAsync(system, new PeerTable.Read(IsLast: false), truth, timeLimit).ConfigureAwait(false);
        var table = await ActorOf(system, PeerTable.Name).Ask<string>(new PeerTable.Read(IsLast: true)).ConfigureAwait(false);
        return new(table, IsBest: table == truth);
    }

    private static async Task<bool> AwaitTableAsync(ActorSystem system, object question, object answer, TimeSpan timeLimit)
    {
        var started = Stopwatch.GetTimestamp();
        while (!answer.Equals(await ActorOf(system, PeerTable.Name).Ask<object>(question).ConfigureAwait(false)))
        {
            if (Stopwatch.GetElapsedTime(started) > timeLimit)
                return false;
            await Task.Delay(_interval).ConfigureAwait(false);
        }
        return true;
    }

    private static Task<Outcome> DownAsync(ActorSystem system, string address)
    {
        Cluster.Get(system).Down(Address.Parse(address));
        return Task.FromResult(Outcome.Best("told the cluster"));
    }

    private static async Task<Outcome> AwaitMembersAsync(ActorSystem system, int count)
    {
        var cluster = Cluster.Get(system);
        var started = Stopwatch.GetTimestamp();
        while (cluster.State.Members.Count != count
            || cluster.State.Unreachable.Count > 0
            || cluster.State.Members.Any(member => member.Status != MemberStatus.Up))
        {
            if (Stopwatch.GetElapsedTime(started) > LongTimeLimit)
                return Outcome.Other("other members", string.Join(", ", cluster.State.Members));

            // The events of a cluster come before its state changes.
            await Task.Delay(_interval).ConfigureAwait(false);
        }
        return Outcome.Best($"{count} members");
    }

    private static IActorRef ActorOf(ActorSystem system, string name) => ActorAt(system, $"akka://{system.Name}", name);
}
