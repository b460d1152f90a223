using System.Collections.Concurrent;
using PuppeteerSharp;

namespace ActorUdp.Specs.Dashboard;

/// <summary>A tab of the browser. Disposing closes it.</summary>
internal sealed class OpenPage : IAsyncDisposable
{
    public OpenPage(IPage tab)
    {
        Tab = tab;
        tab.PageError += (_, error) => Errors.Enqueue(error.Message);
        tab.Dialog += (_, opened) => Errors.Enqueue($"dialog: {opened.Dialog.Message}");
        tab.Console += (_, logged) =>
        {
            if (logged.Message.Type is ConsoleType.Error or ConsoleType.Warning or ConsoleType.Assert)
                Errors.Enqueue(logged.Message.Text);
        };
    }

    public IPage Tab { get; }

    /// <summary>Errors and warnings in the console, exceptions, and dialogs.</summary>
    public ConcurrentQueue<string> Errors { get; } = [];

    public ValueTask DisposeAsync() => Tab.DisposeAsync();

    public Task Resize(int width) => Tab.SetViewportAsync(new ViewPortOptions { Width = width, Height = 800 });

    public Task Evaluate(string expression) => Tab.EvaluateExpressionAsync(expression);

    public Task<T> Evaluate<T>(string expression) => Tab.EvaluateExpressionAsync<T>(expression);

    public Task<string[]> Texts(string selector) =>
        Evaluate<string[]>($"[...document.querySelectorAll('{selector}')].map(element => element.textContent)");

    /// <summary>Waits until a JavaScript expression is true.</summary>
    public async Task Until(string condition)
    {
        var test = $"() => {{ try {{ return {condition}; }} catch {{ return false; }} }}";
        var options = new WaitForFunctionOptions { PollingInterval = 50 };
        var failure = await Record.ExceptionAsync(() => Tab.WaitForFunctionAsync(test, options));
        if (failure is not null)
            Assert.Fail(string.Join('\n', [$"Never true: {condition}", failure.Message, .. await Texts("#summary"), .. Errors]));
    }

    public Task UntilGreen() => Until("document.querySelector('#summary').className === 'good'");

    /// <summary>From now on, <see cref="Headlines"/> has each new headline, also if it is only shown for a moment.</summary>
    public Task RecordHeadlines() => Evaluate("""
        window.headlines = [];
        window.lastHeadline = document.querySelector('#summary').textContent;
        new MutationObserver(() => {
          const { className, textContent } = document.querySelector('#summary');
          if (lastHeadline !== textContent)
            headlines.push({ time: Date.now(), level: className, text: textContent });
          lastHeadline = textContent;
        }).observe(document.querySelector('#summary'), { subtree: true, childList: true, attributes: true, characterData: true });
        """);

    public Task<Headline[]> Headlines() => Evaluate<Headline[]>("headlines");

    /// <param name="Time">When it appeared, in milliseconds since 1970.</param>
    /// <param name="Level">good, warning or bad.</param>
    /// <param name="Text">All its lines.</param>
    internal sealed record Headline(long Time, string Level, string Text);
}
