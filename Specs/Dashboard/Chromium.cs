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
    /// <param name="width">The width of the window in CSS pixels.</param>
    internal async Task<OpenPage> Open(string address, int width = 1280)
    {
        string[] arguments = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update"];
        _browser ??= await Puppeteer.LaunchAsync(new() { ExecutablePath = Program, Args = arguments, Timeout = TimeoutMs });
        var tab = await _browser.NewPageAsync();
        tab.DefaultTimeout = TimeoutMs;
        var page = new OpenPage(tab);
        await page.Resize(width);
        await tab.GoToAsync(address);
        return page;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _browser?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}
