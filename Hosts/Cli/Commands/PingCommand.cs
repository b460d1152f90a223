using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Pings;
using HdrHistogram;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp ping</c>: measures round trips on the control channel, like ping(8).</summary>
internal static class PingCommand
{
    private const int DefaultSize = 56;

    private static readonly TimeSpan _defaultInterval = TimeSpan.FromSeconds(1);

    // The minimum of .NET's timers.
    private static readonly TimeSpan _minimumInterval = TimeSpan.FromMilliseconds(1);

    // How long to wait for the last answers.
    private static readonly TimeSpan _lastAnswers = TimeSpan.FromSeconds(2);

    // If no ping is answered in this time, the node doesn't answer pings.
    private static readonly TimeSpan _firstAnswer = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var address = Verb.Address();
        var count = Verb.Number("--count", "The number of pings. Default: until Ctrl-C.", "N", 1, int.MaxValue, "-c");
        var interval = Verb.Duration("--interval", "The time between two pings. Default: 1s.", "-i");
        var size = Verb.Number(
            "--size", "The size of a ping in bytes. Default: 56.", "BYTES", Pinger.MinimumSize, int.MaxValue, "-s");
        var listen = Verb.ClientAddress();
        var name = Verb.Name();
        var config = Verb.Config();
        var cluster = Verb.ClusterId();
        var tls = Verb.Tls();
        var headers = Verb.Headers();
        var json = Verb.Json();
        var command = new Command(
            "ping", "Measures round-trip times to a node, and tries UDP batches. The exit code is 1 if no answer arrives.")
        {
            address, count, interval, size, listen, name, config, cluster, tls, headers, json,
        };
        command.Runs(json, (parsed, interrupted) => RunAsync(
            new HostOptions
            {
                DefaultName = "ping",
                IsClient = true,
                PrefersUdp = true,
                Name = parsed.GetValue(name),
                Listen = parsed.GetValue(listen),
                ConfigFile = parsed.GetValue(config),
                ClusterId = parsed.GetValue(cluster),
                TlsFolder = parsed.GetValue(tls),
                Headers = parsed.GetValue(headers),
            },
            parsed.GetValue(address)!,
            parsed.GetValue(count),
            parsed.GetValue(interval) ?? _defaultInterval,
            parsed.GetValue(size) ?? DefaultSize,
            parsed.GetValue(json),
            interrupted));
        return command;
    }

    private static async Task<int> RunAsync(
        HostOptions options, PeerAddress peer, int? count, TimeSpan interval, int size, bool json, CancellationToken interrupted)
    {
        if (interval < _minimumInterval)
            throw new CommandException("--interval must be at least 1ms", ExitCode.Usage);
        await using var host = await HostSystem.StartAsync(options).ConfigureAwait(false);
        await host.ConnectAsync(peer, interrupted).ConfigureAwait(false);
        if (size > host.Transport.Settings.ControlMaximumMessageSize)
            throw TooLarge();
        if (!json)
            Output.Line($"PING {peer}: {size} bytes");
        var batches = await BatchCheck.RunAsync(host, peer, interrupted).ConfigureAwait(false);
        using var pinger = new Pinger(host, peer, size, (number, time) =>
        {
            if (!json)
            {
                Output.Line(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{size} bytes from {peer}: seq={number} time={Human.Duration(time)} path={PathTo(host, peer)}"));
            }
        });
        try
        {
            var clock = Stopwatch.StartNew();
            await PingAsync(pinger, peer, count, interval, interrupted).ConfigureAwait(false);

            // The first answer takes longest, and gets the same time with any count.
            var first = pinger.IsAnswered ? TimeSpan.Zero : _firstAnswer - clock.Elapsed;
            await pinger.WhenAnsweredAsync(first > _lastAnswers ? first : _lastAnswers, interrupted).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // After Ctrl-C, the summary shows the results so far.
        }
        if (!pinger.IsAnswered && !interrupted.IsCancellationRequested)
            Output.Error(WhyUnanswered(host, peer));
        Summarise(pinger, peer, PathTo(host, peer), batches, json);
        return pinger.Times.TotalCount > 0 ? ExitCode.Success : ExitCode.Failure;
    }

    private static async Task PingAsync(
        Pinger pinger, PeerAddress peer, int? count, TimeSpan interval, CancellationToken interrupted)
    {
        using var timer = new PeriodicTimer(interval);
        var started = Stopwatch.GetTimestamp();
        do
        {
            var result = pinger.Ping();
            if (result == SendResult.TooLarge)
                throw TooLarge();
            if (result != SendResult.Accepted)
                Output.Note($"seq={pinger.Sent} was not sent to {peer} ({result})");
        }
        while ((count is null || pinger.Sent < (ulong)count)
            && (pinger.IsAnswered || Stopwatch.GetElapsedTime(started) < _firstAnswer)
            && await timer.WaitForNextTickAsync(interrupted).ConfigureAwait(false));
    }

    private static CommandException TooLarge() => new("--size is above actor-udp.control-maximum-message-size");

    private static string WhyUnanswered(HostSystem host, PeerAddress peer)
    {
        if (host.Transport.Core.Outbound.Find(peer)?.Connection is not { State: OutboundState.Established } connection)
            return ReasonText.Of(UnavailableReason.Silent, peer.ToString());
        var connected = $"{peer} is connected, with a round-trip time of {Human.Duration(connection.Stats.Rtt)}";
        if (connection.IsFlowStuck)
        {
            return $"{connected}, but says that its answers don't arrive over UDP. "
                + "Check that datagrams of 1,200 bytes can reach this machine.";
        }

        // Only later releases report that their answers are lost.
        return $"{connected}, but no ping was answered. "
            + "Either the network drops larger datagrams, or the application has version 0.1, which doesn't answer pings.";
    }

    private static string PathTo(HostSystem host, PeerAddress peer) =>
        host.Transport.Peers().Any(status => status.Peer == peer && status.UsesTcp) ? "tcp" : "udp";

    private static void Summarise(Pinger pinger, PeerAddress peer, string path, string batches, bool json)
    {
        var times = pinger.Times;
        var received = times.TotalCount;
        var loss = pinger.Sent == 0 ? 0 : 100.0 * (pinger.Sent - (ulong)received) / pinger.Sent;
        var average = received == 0 ? TimeSpan.Zero : TimeSpan.FromMicroseconds(times.GetMean() / 1_000);
        if (json)
        {
            Output.Json(new JsonObject
            {
                ["status"] = received > 0 ? "Answered" : "Failed",
                ["peer"] = peer.ToString(),
                ["path"] = path,
                ["batches"] = batches,
                ["sent"] = pinger.Sent,
                ["received"] = received,
                ["lossPercent"] = Math.Round(loss, 3),
                ["microseconds"] = new JsonObject
                {
                    ["min"] = Microseconds(times.At(0)),
                    ["avg"] = Microseconds(average),
                    ["p50"] = Microseconds(times.At(50)),
                    ["p99"] = Microseconds(times.At(99)),
                    ["max"] = Microseconds(times.At(100)),
                },
            });
            return;
        }
        Output.Line(string.Create(CultureInfo.InvariantCulture,
            $"--- {peer} ---\n{pinger.Sent} sent, {received} received, {loss:0.#} % lost"));
        if (received > 0)
        {
            TimeSpan[] figures = [times.At(0), average, times.At(50), times.At(99), times.At(100)];
            Output.Line($"min/avg/p50/p99/max = {string.Join(" / ", figures.Select(Human.Duration))}");
            if (batches != BatchCheck.Untested)
                Output.Line($"UDP batches to the node: {batches}");
        }
    }

    private static double Microseconds(TimeSpan time) => Math.Round(time.TotalMicroseconds, 1);
}
