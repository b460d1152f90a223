using System.CommandLine;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Lines;
using ActorUdp.Cli.Node;

namespace ActorUdp.Cli.Commands;

/// <summary><c>actorudp send</c>: sends files, or the lines of stdin, and waits until the node has confirmed them.</summary>
internal static class SendCommand
{
    public static Command Create()
    {
        var address = Verb.Address();
        var files = new Argument<string[]>("FILE")
        {
            Description = "The files to send, also pipes and devices. - is stdin.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var lines = new Option<bool>("--lines") { Description = "Sends the lines of stdin instead of files, each as a message." };
        var name = new Option<string?>("--as")
        {
            Description = "The name of the file at the node. Allowed with one file. Default: its own name, or stdin.",
            HelpName = "NAME",
        };
        var timeout = Verb.Duration(
            "--timeout",
            "Fails if the node hasn't confirmed everything after this time. Default: no limit while the node answers.");
        var listen = Verb.ClientAddress();
        var nodeName = Verb.Name();
        var config = Verb.Config();
        var cluster = Verb.ClusterId();
        var tls = Verb.Tls();
        var headers = Verb.Headers();
        var json = Verb.Json();
        var command = new Command(
            "send", "Sends files, or the lines of stdin. The exit code is 0 if the node has confirmed everything.")
        {
            address, files, lines, name, timeout, listen, nodeName, config, cluster, tls, headers, json,
        };
        command.Validators.Add(result =>
        {
            var count = result.GetValue(files)?.Length ?? 0;
            if (result.GetValue(lines) == (count > 0))
                result.AddError("name files to send, or use --lines");
            if (result.GetValue(files)?.Count(file => file == SentFile.StandardInput) > 1)
                result.AddError("stdin can only be sent once");
            if (result.GetValue(name) is not null && count != 1)
                result.AddError("--as can only be used with one file");
        });
        command.Runs(json, (parsed, interrupted) => RunAsync(
            new HostOptions
            {
                DefaultName = "send",
                IsClient = true,
                Name = parsed.GetValue(nodeName),
                Listen = parsed.GetValue(listen),
                ConfigFile = parsed.GetValue(config),
                ClusterId = parsed.GetValue(cluster),
                TlsFolder = parsed.GetValue(tls),
                Headers = parsed.GetValue(headers),
            },
            new Request(
                parsed.GetValue(address)!, parsed.GetValue(files)!, parsed.GetValue(name), parsed.GetValue(lines),
                parsed.GetValue(timeout), parsed.GetValue(json)),
            interrupted));
        return command;
    }

    private static async Task<int> RunAsync(HostOptions options, Request request, CancellationToken interrupted)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        if (request.Timeout is { } timeout)
            limit.CancelAfter(timeout);
        // Missing files are reported before the node is contacted.
        Array.ForEach(request.Files, SentFile.Check);
        await using var host = await HostSystem.StartAsync(options).ConfigureAwait(false);
        await Connect(host, request, limit.Token, interrupted).ConfigureAwait(false);
        var done = request.Lines
            ? await SendLines(host, request, limit.Token, interrupted).ConfigureAwait(false)
            : await SendFiles(host, request, limit.Token, interrupted).ConfigureAwait(false);
        return done ? ExitCode.Success : interrupted.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Failure;
    }

    private static async Task Connect(HostSystem host, Request request, CancellationToken limit, CancellationToken interrupted)
    {
        try
        {
            await host.ConnectAsync(request.Peer, limit).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!interrupted.IsCancellationRequested)
        {
            throw new CommandException(
                $"{request.Peer} didn't answer within the --timeout of {Human.Duration(request.Timeout!.Value)}");
        }
    }

    private static async Task<bool> SendFiles(
        HostSystem host, Request request, CancellationToken limit, CancellationToken interrupted)
    {
        var outcomes = new List<FileOutcome>();
        foreach (var path in request.Files)
        {
            var outcome = await SendFile(host, request, new SentFile(path), limit).ConfigureAwait(false);
            if (outcome.Status == FileOutcome.Interrupted && !interrupted.IsCancellationRequested)
                outcome = outcome with { Status = FileOutcome.GivenUp, Text = TimedOut(request) };
            outcomes.Add(outcome);
            if (!request.Json)
                Tell(outcome);
            if (outcome.Status is FileOutcome.Interrupted or FileOutcome.GivenUp)
                break; // The next files would fail, too.
        }
        var notSent = request.Files.Length - outcomes.Count;
        var done = notSent == 0 && outcomes.TrueForAll(o => o.Status == FileOutcome.Confirmed);
        if (notSent > 0)
            Output.Error($"{notSent} more files were not sent");
        if (request.Json)
        {
            Output.Json(new JsonObject
            {
                ["status"] = done ? FileOutcome.Confirmed : "Failed",
                ["peer"] = request.Peer.ToString(),
                ["files"] = new JsonArray([.. outcomes.Select(o => o.ToJson())]),
                ["notSent"] = notSent,
            });
        }
        return done;
    }

    private static async Task<FileOutcome> SendFile(HostSystem host, Request request, SentFile file, CancellationToken limit)
    {
        var name = request.Name ?? file.Name;
        try
        {
            var result = await ProgressBar.RunAsync(
                !request.Json && !file.IsTyped,
                Human.Clean(name),
                file.FindLength(),
                progress => file.SendAsync(
                    host.Transport, request.Peer, name, new StreamOptions { Progress = new Stored(progress) }, limit))
                .ConfigureAwait(false);
            return FileOutcome.Of(name, file.Size, result);
        }
        catch (OperationCanceledException)
        {
            return new FileOutcome(name, file.Size, FileOutcome.Interrupted, null, "interrupted");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new FileOutcome(name, file.Size, FileOutcome.SourceFailed, null, e.Message);
        }
    }

    private static void Tell(FileOutcome outcome)
    {
        var name = Human.Clean(outcome.Name);
        if (outcome is { Status: FileOutcome.Confirmed, Result: { } result })
        {
            Output.Line($"{name}: {Human.Bytes(outcome.Size)} confirmed in {Human.Duration(result.Time)} "
                + $"({Human.Rate(outcome.Size, result.Time)}), sha256 {Convert.ToHexStringLower(result.Sha256.Span)}");
            return;
        }
        var reason = outcome.Result?.Refusal is { } refusal ? $" ({refusal})" : "";
        Output.Error($"{name}: {outcome.Status}{reason}: {outcome.Text}");
    }

    private static async Task<bool> SendLines(
        HostSystem host, Request request, CancellationToken limit, CancellationToken interrupted)
    {
        using var sender = new LineSender(host, request.Peer);
        using var input = System.Console.OpenStandardInput();
        // No progress bar in a terminal where the user types the lines.
        var report = await ProgressBar.RunAsync(
            !request.Json && System.Console.IsInputRedirected, "lines", null,
            progress => sender.SendAsync(input, progress, limit)).ConfigureAwait(false);
        if (report.Failure == LineFailure.Interrupted && !interrupted.IsCancellationRequested)
            report = report with { Failure = LineFailure.TimedOut, Text = TimedOut(request) };
        if (request.Json)
        {
            var json = report.ToJson();
            json["peer"] = request.Peer.ToString();
            Output.Json(json);
        }
        if (report.Failure is null)
        {
            if (!request.Json)
            {
                Output.Line(
                    $"{Human.Count((long)report.Read)} lines ({Human.Bytes(report.ConfirmedBytes)}) confirmed in "
                        + $"{Human.Duration(report.Time)}");
            }
            return true;
        }
        var rest = report.Unconfirmed == 0
            ? "all of them"
            : $"{Human.Count((long)report.Unconfirmed)} not confirmed, from line {report.Confirmed + 1} on";
        var confirmed = report.Read == 0
            ? "no lines were sent"
            : $"{Human.Count((long)report.Confirmed)} of {Human.Count((long)report.Read)} lines that were read are confirmed, "
                + $"{rest}";
        Output.Error($"{report.Failure}: {report.Text}; {confirmed}");
        return false;
    }

    private static string TimedOut(Request request) =>
        $"not confirmed within the --timeout of {Human.Duration(request.Timeout!.Value)}";

    private sealed record Request(PeerAddress Peer, string[] Files, string? Name, bool Lines, TimeSpan? Timeout, bool Json);

    private sealed class Stored(IWorkProgress progress) : IProgress<long>
    {
        public void Report(long value) => progress.Report(value);
    }
}
