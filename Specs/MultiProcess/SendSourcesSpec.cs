using System.Diagnostics;
using System.Text.Json;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>What <c>send</c> takes besides ordinary files.</summary>
public sealed class SendSourcesSpec
{
    [UnixFact]
    public async Task Links_pipes_and_stdin_arrive_and_have_their_true_sizes()
    {
        using TempFolder source = new(), inbox = new();
        var content = File.ReadAllBytes(source.NoiseFile("file", 300_000));
        File.CreateSymbolicLink(source["link"], "file");
        File.WriteAllBytes(source["empty"], []);
        using (var mkfifo = Process.Start("mkfifo", source["pipe"]))
            await mkfifo.WaitForExitAsync();
        (var node, var address) = await CommandProcess.Node("--out", inbox.Path);
        await using var _ = node;

        await using var send = CommandProcess.Run(
            "send", address, source["link"], "-", source["pipe"], source["empty"], source["empty"], "--json");
        var writer = Task.Factory.StartNew(
            () =>
            {
                using var pipe = new FileStream(source["pipe"], FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                pipe.Write(content.AsSpan(0, 200_000));
            },
            TaskCreationOptions.LongRunning);
        await send.Write(content[..100_000]);
        send.CloseInput();
        (var exitCode, var output) = await send.End();

        Assert.True(exitCode == 0, send.Text);
        await writer;
        var files = JsonDocument.Parse(output).RootElement.GetProperty("files").EnumerateArray();
        Assert.Equal([300_000, 100_000, 200_000, 0, 0], files.Select(file => file.GetProperty("bytes").GetInt64()));
        Assert.Equal(["empty", "link", "pipe", "stdin"], inbox.Names);
        Assert.Equal(content[..100_000], File.ReadAllBytes(inbox["stdin"]));
    }
}
