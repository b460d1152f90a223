using System.Collections.Concurrent;
using ActorUdp.Harness;
using PuppeteerSharp;

namespace ActorUdp.Specs.Dashboard;

/// <summary>Headless Chromium, which the specs of a class share. It starts when the first one needs it.</summary>
public sealed class Chromium : IAsyncLifetime
{
    private const int TimeoutMs = 90_000;

    private IBrowser? _browser;

    /// <summary>The program; null if it isn't installed.</summary>
    public static string? Program { get; } =
        ToolCall.Find("chromium") ?? ToolCall.Find("google-chrome") ?? ToolCall.Find("chrome.exe");

    /// <summary>Opens a page.</summary>
    /// <param name="address">Its address.</param>
    /// <param name="problems">Gets errors and warnings in the console, exceptions, and dialogs.</param>
    /// <param name="width">The width of the window in CSS pixels.</param>
    public async Task<IPage> Open(string address, ConcurrentQueue<string> problems, int width = 1280)
    {
        _browser ??= await Puppeteer.LaunchAsync(
            new LaunchOptions { ExecutablePath = Program, Args = ["--no-sandbox", "--disable-gpu"], Timeout = TimeoutMs });
        var page = await _browser.NewPageAsync();
        page.DefaultTimeout = TimeoutMs;
        page.PageError += (_, error) => problems.Enqueue(error.Message);
        page.Dialog += (_, opened) => problems.Enqueue($"dialog: {opened.Dialog.Message}");
        page.Console += (_, logged) =>
        {
            if (logged.Message.Type is ConsoleType.Error or ConsoleType.Warning or ConsoleType.Assert)
                problems.Enqueue(logged.Message.Text);
        };
        await page.SetViewportAsync(new ViewPortOptions { Width = width, Height = 800 });
        await page.GoToAsync(address);
        return page;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _browser?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}
