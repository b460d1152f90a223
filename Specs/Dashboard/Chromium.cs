using System.Diagnostics;

namespace ActorUdp.Specs.Dashboard;

/// <summary>Headless Chromium, which the specs of a class share. It starts when the first one needs it.</summary>
public sealed class Chromium : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _profile = Directory.CreateTempSubdirectory("dashboard-");
    private Process? _process;
    private Task<Uri>? _address;

    /// <summary>The program; null if it isn't installed.</summary>
    public static string? Program { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator)
        .SelectMany(folder => new[] { "chromium", "google-chrome", "chrome.exe" }.Select(name => Path.Combine(folder, name)))
        .FirstOrDefault(File.Exists);

    /// <summary>The address of its DevTools protocol.</summary>
    public Task<Uri> Address => _address ??= Start();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_process is not null)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
            _process.Dispose();
        }
        try
        {
            _profile.Delete(recursive: true);
        }
        catch (IOException)
        {
            // A helper process of the browser may still write its last file.
        }
    }

    private async Task<Uri> Start()
    {
        const string Announcement = "DevTools listening on ";
        var start = new ProcessStartInfo(Program!, [
            "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run", "--disable-background-networking",
            "--remote-debugging-port=0", $"--user-data-dir={_profile.FullName}", "about:blank",
        ])
        {
            RedirectStandardError = true,
        };
        _process = Process.Start(start)!;
        using var late = new CancellationTokenSource(_timeout);
        string? line;
        do
        {
            line = await _process.StandardError.ReadLineAsync(late.Token) ?? throw new InvalidOperationException($"{Program} has ended.");
        }
        while (!line.StartsWith(Announcement, StringComparison.Ordinal));

        // The browser blocks if further lines are not read.
        _ = _process.StandardError.ReadToEndAsync();
        return new Uri(line[Announcement.Length..]);
    }
}
