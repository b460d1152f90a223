using System.Net.WebSockets;
using System.Text.Json.Nodes;

namespace ActorUdp.Specs.Dashboard;

/// <summary>A page in <see cref="Chromium"/>, controlled with the DevTools protocol. Disposing closes the page.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(90);

    private readonly ClientWebSocket _socket = new();
    private readonly CancellationTokenSource _ended = new(_timeout);
    private readonly List<string> _problems = [];
    private string? _target;
    private string? _session;
    private int _lastId;

    private Browser()
    {
    }

    /// <summary>Errors and warnings in the console, exceptions, and dialogs, up to the last answer of the browser.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>Opens a page.</summary>
    /// <param name="chromium">The program that shows it.</param>
    /// <param name="address">Its address.</param>
    /// <param name="width">The width of the window in CSS pixels.</param>
    /// <param name="height">Its height.</param>
    public static async Task<Browser> Open(Chromium chromium, string address, int width = 1280, int height = 800)
    {
        var browser = new Browser();
        try
        {
            await browser.Connect(await chromium.Address);
            await browser.Call(
                "Emulation.setDeviceMetricsOverride",
                new() { ["width"] = width, ["height"] = height, ["deviceScaleFactor"] = 1, ["mobile"] = false });
            await browser.Call("Page.navigate", new() { ["url"] = address });
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until a JavaScript expression is true. It is evaluated whenever the page changes.</summary>
    public async Task Until(string condition)
    {
        var script = $$"""
            new Promise(resolve => {
              const holds = () => { try { return {{condition}}; } catch { return false; } };
              const check = () => holds() && (observer.disconnect(), resolve(true));
              const observer = new MutationObserver(check);
              observer.observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
              check();
            })
            """;
        try
        {
            await Evaluate(script);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Never true: {condition}\n{string.Join('\n', _problems)}");
        }
    }

    /// <summary>Returns the value of a JavaScript expression.</summary>
    public async Task<JsonNode?> Evaluate(string expression)
    {
        var answer = await Call("Runtime.evaluate", new() { ["expression"] = expression, ["awaitPromise"] = true, ["returnByValue"] = true });
        return answer["exceptionDetails"] is { } thrown
            ? throw new InvalidOperationException(thrown.ToJsonString())
            : answer["result"]!["value"];
    }

    /// <summary>Calls a method of the DevTools protocol.</summary>
    public async Task<JsonNode> Call(string method, JsonObject? parameters = null)
    {
        var id = ++_lastId;
        var message = new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters };
        if (_session is not null)
            message["sessionId"] = _session;
        await _socket.SendAsync(System.Text.Encoding.UTF8.GetBytes(message.ToJsonString()), WebSocketMessageType.Text, true, _ended.Token);
        while (true)
        {
            var received = await Receive();
            if ((int?)received["id"] == id)
                return received["result"] ?? throw new InvalidOperationException($"{method}: {received["error"]?.ToJsonString()}");
            Watch((string?)received["method"], received["params"]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // A timeout aborts the socket. The page then ends with the program.
        _session = null;
        if (_target is not null && _socket.State == WebSocketState.Open && !_ended.IsCancellationRequested)
            await Call("Target.closeTarget", new() { ["targetId"] = _target });
        _socket.Dispose();
        _ended.Dispose();
    }

    private async Task Connect(Uri address)
    {
        await _socket.ConnectAsync(address, _ended.Token);
        _target = (string?)(await Call("Target.createTarget", new() { ["url"] = "about:blank" }))["targetId"];
        var attached = await Call("Target.attachToTarget", new() { ["targetId"] = _target, ["flatten"] = true });
        _session = (string?)attached["sessionId"];
        foreach (var domain in new[] { "Runtime", "Log", "Page" })
            await Call($"{domain}.enable");
    }

    private void Watch(string? method, JsonNode? parameters)
    {
        var isProblem = method switch
        {
            "Runtime.exceptionThrown" or "Page.javascriptDialogOpening" => true,
            "Runtime.consoleAPICalled" => (string?)parameters!["type"] is "error" or "warning" or "assert",
            "Log.entryAdded" => (string?)parameters!["entry"]!["level"] is "error" or "warning",
            _ => false,
        };
        if (isProblem)
            _problems.Add($"{method} {parameters!.ToJsonString()}");
    }

    private async Task<JsonNode> Receive()
    {
        using var message = new MemoryStream();
        var buffer = new byte[16384];
        ValueWebSocketReceiveResult result;
        do
        {
            result = await _socket.ReceiveAsync(buffer.AsMemory(), _ended.Token);
            message.Write(buffer, 0, result.Count);
        }
        while (!result.EndOfMessage);

        message.Position = 0;
        return JsonNode.Parse(message)!;
    }
}
