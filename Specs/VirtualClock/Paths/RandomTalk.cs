using System.Text.RegularExpressions;
using ActorUdp.TestKit;
using Akka.Event;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>One run of <see cref="RandomUdpFaultsSpec"/>: a conversation, its trouble, and the verdict.</summary>
internal sealed partial class RandomTalk
{
    private static readonly string[] _nodes = ["a", "b"];

    // Akka's retry-gate-closed-for. DotNetty sends nothing for that long after a connection has ended.
    private static readonly TimeSpan _gate = S(5);

    // The time to notice a backlog, to open TCP, and to catch up. The third attempt to open TCP is followed by a wait of 16 s.
    private static readonly TimeSpan _choice = S(20);

    // A node reads a new secret within 20 s.
    private static readonly TimeSpan _rotationStep = S(25);

    private readonly PriorityQueue<Func<Task>, (TimeSpan At, int Order)> _events = new();
    private readonly List<Outage> _outages = [];
    private readonly List<string> _story = [];
    private readonly Conversation _talk;
    private readonly TimeSpan _rtt;
    private readonly bool _isCallerHidden;
    private TimeSpan _end = S(25);
    private long _bytesOverUdp;
    private bool _rotates;

    private RandomTalk(Conversation talk, TimeSpan rtt, bool isCallerHidden)
    {
        _talk = talk;
        _rtt = rtt;
        _isCallerHidden = isCallerHidden;
    }

    private SimulatedNetwork Network => _talk.Network;

    private TimeSpan Limit => S(2) + (20 * _rtt);

    /// <param name="seed">Determines everything.</param>
    /// <param name="isCallerHidden">Whether node a is behind a NAT.</param>
    /// <param name="dropsOnly">Whether dropped datagrams are the only trouble.</param>
    public static async Task Run(int seed, bool isCallerHidden, bool dropsOnly)
    {
        // Further trouble has numbers of its own, so that a seed keeps its drops and its requests.
        var random = new Random(seed);
        var further = Draws.For(seed, "");
        var rtt = TimeSpan.FromMilliseconds(random.Next(3) == 0 ? random.Next(20, 301) : UdpFault.Spread(random, 0.1, 300));
        var usesTls = random.Next(2) == 0;
        var settings = !dropsOnly && further.Next(6) == 0 ? "actor-udp.batch-io = off" : "";
        string[] withoutBatches = dropsOnly ? [] : [.. _nodes.Where(_ => further.Next(4) == 0)];
        await using var talk = new Conversation(
            seed, rtt, usesTls, settings, prepare: network => Array.ForEach(withoutBatches, network.RemoveBatches));
        var run = new RandomTalk(talk, rtt, isCallerHidden);
        run._story.Add($"Round trip: {rtt.TotalMilliseconds} ms. TLS: {usesTls}. Hidden caller: {isCallerHidden}.");
        run._story.Add($"Without batches: [{string.Join(", ", withoutBatches)}] {settings}");
        if (isCallerHidden)
            talk.Network.CreateNat("a");

        var fault = isCallerHidden ? UdpFault.DrawForClient(random, talk.Network) : UdpFault.Draw(random, talk.Network);
        var begins = run.DrawMoment(random, latest: S(8));
        var pause = random.GetItems([100, 300, 2_000], 1)[0];
        if (dropsOnly)
            run.Drop(fault, begins);
        else
            run.DrawTrouble(further, fault, begins, usesTls);

        await run.Talk(random, pause);
        await run.Judge();
    }

    private static TimeSpan S(double seconds) => TimeSpan.FromSeconds(seconds);

    [GeneratedRegex("^(All connections now|Connections now differ|Connections so far)")]
    private static partial Regex Summary();

    // Before the handshakes, within them, or later.
    private TimeSpan DrawMoment(Random random, TimeSpan latest) =>
        random.NextDouble() * random.GetItems([TimeSpan.Zero, 10 * _rtt, latest], 1)[0];

    private void DrawTrouble(Random random, UdpFault drops, TimeSpan begins, bool usesTls)
    {
        const int FailingSends = 0, LimitedUdp = 1;
        var kind = random.Next(5);
        if (kind == FailingSends)
            FailSends(random, begins);
        DrawEvents(random, usesTls);

        // Its load must outlast the events.
        if (kind == LimitedUdp)
            LimitUdp(random, begins);
        if (kind is not (FailingSends or LimitedUdp))
            Drop(drops, begins);
    }

    private void Drop(UdpFault fault, TimeSpan begins)
    {
        _story.Add($"Dropped from {begins}: {fault.Name}.");
        Network.DropUdp(sent =>
        {
            var isDropped = fault.Drops(sent) && Network.Elapsed >= begins;
            _bytesOverUdp += isDropped ? 0 : sent.Size;
            return isDropped;
        });
    }

    private void FailSends(Random random, TimeSpan begins)
    {
        Drop(UdpFault.None, begins);
        foreach (var node in random.GetItems<string[]>([["a"], ["b"], ["a", "b"]], 1)[0])
        {
            var at = begins + (random.Next(2) * DrawMoment(random, latest: S(4)));
            At(at, $"the sends of {node} fail", () => Network.FailUdpSends(node));
        }
    }

    // The requests need three times the limit, so their backlog lasts until they use TCP.
    private void LimitUdp(Random random, TimeSpan begins)
    {
        // The simulated TCP carries 74 kB in each round trip, which is at least ten times this rate.
        var rate = Math.Min(UdpFault.Spread(random, 20_000, 100_000), 7_400 / _rtt.TotalSeconds);

        // A node can't try TCP for its answers to a node that it can't dial.
        var spared = _isCallerHidden ? "b" : random.GetItems(["a", "b", "nobody"], 1)[0];
        Drop(UdpFault.Limit(rate, Network).Except(spared), begins);

        // After a reset or a restart, the backlog must last again.
        foreach (var start in _outages.Select(outage => outage.Ends).Where(end => end > begins).Append(begins).ToList())
            _outages.Add(new(start, start + _choice, LosesRequests: false));
        var last = _outages.Max(outage => outage.Ends) + S(15);
        for (var at = begins; at < last; at += S(0.25))
            At(at, () => _talk.Send((int)(3 * rate / 4)));
        _end = last > _end ? last : _end;
    }

    private void DrawEvents(Random random, bool usesTls)
    {
        if (usesTls && random.Next(3) == 0)
            Rotate(random);
        for (var resets = random.GetItems([0, 0, 0, 1, 1, 3], 1)[0]; resets > 0; resets--)
        {
            var node = random.GetItems(_nodes, 1)[0];
            var at = DrawLateMoment(random);
            At(at, $"TCP is reset at {node}", () => Network.ResetTcp(node));
            _outages.Add(new(at, at + _gate, LosesRequests: false));
        }
        for (var restarts = random.GetItems([0, 0, 0, 0, 1, 2], 1)[0]; restarts > 0; restarts--)
        {
            var node = random.GetItems(_nodes, 1)[0];
            var at = DrawLateMoment(random);
            _story.Add($"At {at}, {node} restarts.");
            At(at, () => _talk.Restart(node));
            _outages.Add(new(at, at + _gate, LosesRequests: true));
        }
    }

    private TimeSpan DrawLateMoment(Random random) =>
        random.NextDouble() * (random.Next(3) == 0 ? S(1) + (20 * _rtt) : _end - S(8));

    private void Rotate(Random random)
    {
        var old = _talk.SecretFiles["a"];
        var next = Secrets.Create();
        _rotates = true;
        var begins = random.NextDouble() * S(10);
        _story.Add($"From {begins}, the secret is replaced.");
        foreach (var file in (string[])[$"{old}\n{next}", $"{next}\n{old}", next])
        {
            foreach (var node in _nodes)
                At(begins + (random.NextDouble() * S(5)), () => Change(node, file));
            begins += _rotationStep;
        }
        _end = begins;

        Task Change(string node, string file)
        {
            _talk.SecretFiles[node] = file;
            return Task.CompletedTask;
        }
    }

    private void At(TimeSpan time, string what, Action happen)
    {
        _story.Add($"At {time}, {what}.");
        At(time, () =>
        {
            happen();
            return Task.CompletedTask;
        });
    }

    private void At(TimeSpan time, Func<Task> happen) => _events.Enqueue(happen, (time, _events.Count));

    private async Task Talk(Random random, int longestPause)
    {
        while (Network.Elapsed < _end)
        {
            await AdvanceTo(Network.Elapsed);
            await _talk.Send(random.Next(8) == 0 ? random.Next(1_000, 12_000) : random.Next(10, 300));
            await AdvanceTo(Network.Elapsed + TimeSpan.FromMilliseconds(random.Next(longestPause)));
        }
    }

    private async Task AdvanceTo(TimeSpan time)
    {
        while (_events.TryPeek(out _, out var next) && next.At <= time)
        {
            await Reach(next.At);
            await _events.Dequeue()();
        }
        await Reach(time);
    }

    // A restart takes time, so the moment may have passed.
    private Task Reach(TimeSpan time) => Network.Advance(time > Network.Elapsed ? time - Network.Elapsed : TimeSpan.Zero);

    private async Task Judge()
    {
        await Network.Advance(DueOf(Network.Elapsed) - Network.Elapsed);
        var wrong = _talk.Answers.Zip(_talk.Answers.Skip(1)).Where(pair => pair.Item1.Number >= pair.Item2.Number).ToList();
        Require(wrong is [], $"An answer has come twice, or out of order: {string.Join(", ", wrong)}");
        var answers = _talk.Answers.ToDictionary();
        foreach (var (number, sentAt) in _talk.SentAt.Index())
        {
            if (answers.TryGetValue(number, out var at))
                Require(at <= DueOf(sentAt), $"The request at {sentAt} was answered at {at}, and not by {DueOf(sentAt)}.");
            else
                Require(MayBeLost(sentAt), $"The request at {sentAt} has no answer. {answers.Count} others have.");
        }

        // While Akka opens a connection, datagrams still travel as its messages.
        var overTcp = _talk.DeliveredBytes - _bytesOverUdp;
        Require(_talk.BytesInBatches >= overTcp / 2, $"Batches have carried {_talk.BytesInBatches} of {overTcp} bytes over TCP.");
        if (_rotates)
            Array.ForEach(_nodes, RequireNewSecret);
    }

    // Operators wait for this line.
    private void RequireNewSecret(string node)
    {
        string[] summaries =
        [
            .. from entry in _talk.Log
               let text = $"{entry.Line.Message}"
               where entry.Node == node && Summary().IsMatch(text)
               select text,
        ];
        var old = Regex.Match(summaries[0], @"secret \w+").Value;
        var isComplete = summaries[^1].StartsWith("All connections now have TLS", StringComparison.Ordinal);
        var isNew = !summaries[^1].Contains(old, StringComparison.Ordinal);
        Require(isComplete && isNew, $"The last summary of {node}: {summaries[^1]}");
    }

    /// <summary>When the answer to a request must have come. Its time begins anew after each outage that it meets.</summary>
    private TimeSpan DueOf(TimeSpan sentAt)
    {
        var limit = Limit;
        var due = sentAt + limit;
        foreach (var outage in _outages.OrderBy(outage => outage.Begins))
        {
            if (outage.Begins <= due && outage.Ends > sentAt && outage.Ends + limit > due)
                due = outage.Ends + limit;
        }
        return due;
    }

    // What is sent until the first answer of the new process may have reached the old one, so it isn't sent again.
    // Over TCP, that answer needs Akka's gate to open, and then another datagram.
    private bool MayBeLost(TimeSpan sentAt)
    {
        var isReported = _talk.Log.Any(entry => entry.Line.Timestamp.TimeOfDay >= sentAt && ReportsRestart(entry.Line));
        var afterGate = isReported ? Limit : 20 * _rtt;
        return _outages.Exists(
            outage => outage.LosesRequests && outage.Begins <= DueOf(sentAt) && sentAt < outage.Ends + afterGate);

        static bool ReportsRestart(LogEvent line) =>
            $"{line.Message}".Contains("has restarted. Messages that may be lost", StringComparison.Ordinal);
    }

    private void Require(bool holds, string problem)
    {
        if (holds)
            return;
        var log = _talk.Log.Select(entry => $"{entry.Line.Timestamp:mm:ss.fff} {entry.Node}: {entry.Line.Message}");
        Assert.Fail(string.Join('\n', [problem, string.Join(' ', _story), .. log.Take(100)]));
    }

    /// <summary>A time in which requests may wait.</summary>
    private sealed record Outage(TimeSpan Begins, TimeSpan Ends, bool LosesRequests);
}
