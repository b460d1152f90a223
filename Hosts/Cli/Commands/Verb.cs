using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;

namespace ActorUdp.Cli.Commands;

/// <summary>The options that verbs share, and the code that runs them.</summary>
internal static class Verb
{
    public static Option<bool> Json() => new("--json") { Description = "Prints the result as JSON." };

    public static Option<string?> Config() =>
        new("--config") { Description = "A HOCON file with the section actor-udp.", HelpName = "FILE" };

    public static Option<string?> ClusterId() =>
        new("--cluster-id") { Description = "Nodes with different cluster IDs reject each other.", HelpName = "ID" };

    public static Option<string?> Tls() => new("--tls")
    {
        Description = "Uses TLS, with a file from `actorudp secret`, or a folder with tls.crt, tls.key and ca.crt.",
        HelpName = "PATH",
    };

    public static Option<string?> Name() =>
        new("--name") { Description = "The name of this node in the logs of others.", HelpName = "NAME" };

    public static Option<PeerAddress?> Listen(string description) => new("--listen")
    {
        Description = description,
        HelpName = "ADDRESS",
        CustomParser = result => ParseAddress(result, result.Tokens[0].Value, mayBeZero: true),
    };

    /// <summary>The option for the address of a client. Nodes usually don't need this address.</summary>
    public static Option<PeerAddress?> ClientAddress() =>
        Listen("The address that the node sends its answers to. Default: the one that this command's datagrams come from.");

    public static Argument<PeerAddress> Address() => new("ADDRESS")
    {
        Description = "The address of the node: host:port, [ipv6]:port, unix:/path, or wss://host/path for a gateway. "
            + "For gateways, HTTPS_PROXY may name a proxy.",
        CustomParser = result => ParseAddress(result, result.Tokens[0].Value, mayBeZero: false),
    };

    public static Option<PeerAddress[]> Peers() => new("--peer")
    {
        Description = "A node to connect to at the start. Can be repeated.",
        HelpName = "ADDRESS",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => [],
        CustomParser = result => [.. result.Tokens.Select(t => ParseAddress(result, t.Value, mayBeZero: false)!)],
    };

    /// <summary>The option for HTTP headers that gateways require.</summary>
    public static Option<WebHeaderCollection?> Headers() => new("--header")
    {
        Description = "An HTTP header for gateways, for example 'Authorization: Bearer TOKEN'. Can be repeated.",
        HelpName = "NAME:VALUE",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result =>
        {
            var headers = new WebHeaderCollection();
            try
            {
                foreach (var token in result.Tokens)
                    headers.Add(token.Value);
            }
            catch (ArgumentException)
            {
                // The error doesn't contain the text, because it may be a secret.
                result.AddError("--header needs a name and a value, for example 'Authorization: Bearer TOKEN'");
            }
            return headers;
        },
    };

    /// <summary>An option for a number from <paramref name="minimum"/> to <paramref name="maximum"/>.</summary>
    public static Option<T?> Number<T>(
        string name, string description, string helpName, T minimum, T maximum, params string[] aliases)
        where T : struct, INumber<T>
    {
        return new(name, aliases) { Description = description, HelpName = helpName, CustomParser = Parse };

        T? Parse(ArgumentResult result)
        {
            var text = result.Tokens[0].Value;
            if (T.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
                && number >= minimum && number <= maximum)
            {
                return number;
            }

            result.AddError(string.Create(
                CultureInfo.InvariantCulture, $"invalid value '{text}' for {name}; write a number from {minimum} to {maximum}"));
            return null;
        }
    }

    /// <summary>An option for a duration such as <c>500ms</c>, <c>2s</c>, <c>1m</c>, or a number of seconds.</summary>
    public static Option<TimeSpan?> Duration(string name, string description, params string[] aliases) => new(name, aliases)
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = result =>
        {
            if (DurationText.TryParse(result.Tokens[0].Value, out var duration))
                return duration;
            result.AddError($"'{result.Tokens[0].Value}' is no duration for {name}; examples: 500ms, 2s, 1m; at most 1000h");
            return null;
        },
    };

    /// <summary>Sets the action of a verb that has nothing to clean up. Ctrl-C and SIGTERM end it at once.</summary>
    /// <param name="command">The verb.</param>
    /// <param name="json">Its option for JSON, if it has one. A failure is then also printed as JSON.</param>
    /// <param name="action">Returns the exit code, or throws a <see cref="CommandException"/>.</param>
    public static void Runs(this Command command, Option<bool>? json, Func<ParseResult, int> action) =>
        command.SetAction(parsed =>
        {
            try
            {
                return action(parsed);
            }
            catch (CommandException e)
            {
                return Report(e, json is not null && parsed.GetValue(json));
            }
        });

    /// <summary>Like the other overload, with a token that Ctrl-C, SIGTERM and the end of stdout's reader cancel.</summary>
    public static void Runs(this Command command, Option<bool>? json, Func<ParseResult, CancellationToken, Task<int>> action) =>
        command.SetAction(async (parsed, signalled) =>
        {
            // Not disposed, because any later write to stdout may cancel it.
            var interrupted = CancellationTokenSource.CreateLinkedTokenSource(signalled);
            StandardOutput.Watch(() => _ = interrupted.CancelAsync());
            try
            {
                // After a signal, System.CommandLine only waits for an action that has already returned its task.
                return await Task.Run(() => action(parsed, interrupted.Token), CancellationToken.None).ConfigureAwait(false);
            }
            catch (CommandException e)
            {
                return Report(e, json is not null && parsed.GetValue(json));
            }
            catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
            {
                return ExitCode.Interrupted;
            }
        });

    private static int Report(CommandException failure, bool json)
    {
        if (json)
        {
            var reason = (failure as PeerFailedException)?.Reason;
            Output.Json(new JsonObject { ["status"] = "Failed", ["reason"] = reason, ["text"] = failure.Message });
        }
        Output.Error(failure.Message);
        return failure.ExitCode;
    }

    private static PeerAddress? ParseAddress(ArgumentResult result, string text, bool mayBeZero)
    {
        if (PeerAddress.TryParse(text, out var address) && (mayBeZero || address.CanBeDialed))
            return address;
        result.AddError(address is null
            ? $"'{text}' is no address; examples: 10.0.0.7:9000, [fd00::7]:9000, unix:/run/app/node.sock, "
                + "wss://shop.example/cluster"
            : $"'{text}' can't be used: the port must be from 1 to 65535");
        return null;
    }
}
