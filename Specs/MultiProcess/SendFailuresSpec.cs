using System.Text;
using System.Text.Json;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The errors of <c>send</c>: the peer is missing, is another node, or is killed meanwhile.</summary>
public sealed class SendFailuresSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task To_a_port_where_nobody_listens(bool isUnix)
    {
        using var folder = new TempFolder();
        await using var send = await Lines(Address(folder, isUnix), "hello\n");

        Assert.NotEqual(0, (await send.End()).ExitCode);
        Assert.Contains("nobody listens", send.Errors, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task To_a_name_that_does_not_resolve()
    {
        await using var send = await Lines("no-such-host.invalid:9000", "hello\n");

        Assert.NotEqual(0, (await send.End()).ExitCode);
        Assert.Contains("does not resolve", send.Errors, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task To_itself(bool isUnix)
    {
        using var folder = new TempFolder();
        var address = Address(folder, isUnix);
        await using var send = await Lines(address, "hello\n", "--listen", address);

        Assert.NotEqual(0, (await send.End()).ExitCode);
        Assert.Contains("SelfConnect", send.Errors, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task To_another_cluster(bool isUnix)
    {
        using var folder = new TempFolder();
        (var node, var address) = await CommandProcess.Node(
            "--print", "--cluster-id", "red", "--listen", Address(folder, isUnix));
        await using var _ = node;
        await using var send = await Lines(address, "hello\n", "--cluster-id", "blue");

        Assert.NotEqual(0, (await send.End()).ExitCode);
        Assert.Equal(2, send.Text.Split("ClusterMismatch").Length);
        Assert.Equal(2, send.Text.Split("not 'blue'").Length);
        Assert.Empty((await node.Stop()).Output);
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lines_to_a_node_that_is_killed_are_reported_as_unconfirmed(bool isUnix)
    {
        using var folder = new TempFolder();
        (var node, var address) = await CommandProcess.Node("--print", "--listen", Address(folder, isUnix));
        await using var send = CommandProcess.Run("send", address, "--lines");
        await using (node)
        {
            await send.Write(Encoding.ASCII.GetBytes("first\n"));
            await node.HasOutput;

            // More than fits into a pipe, so that send has read most of it when this returns.
            node.Pause();
            await send.Write(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(new string('x', 1_000) + "\n", 1_000))));
            node.Kill();
        }
        (var again, var _) = await CommandProcess.Node("--print", "--listen", address);
        await using var end = again;
        send.CloseInput();

        Assert.NotEqual(0, (await send.End()).ExitCode);
        Assert.Contains("not confirmed", send.Errors, StringComparison.OrdinalIgnoreCase);
        Assert.Empty((await again.Stop()).Output);
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_to_a_node_that_is_killed_and_comes_back_completes(bool isUnix)
    {
        using var folder = new TempFolder();
        var file = folder.NoiseFile("noise.bin", 64 << 20);
        var received = Directory.CreateDirectory(folder["received"]).FullName;
        using var watcher = new FileSystemWatcher(received);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Created += (_, _) => begun.TrySetResult();
        watcher.EnableRaisingEvents = true;
        (var node, var address) = await CommandProcess.Node("--out", received, "--listen", Address(folder, isUnix));
        await using var send = CommandProcess.Run("send", address, file);
        await using (node)
        {
            await begun.Task.WaitAsync(CommandProcess.TimeLimit);
            node.Kill();
        }
        (var again, var _) = await CommandProcess.Node("--out", received, "--listen", address);
        await using var end = again;
        (var exitCode, var ignored) = await send.End();

        Assert.True(exitCode == 0, send.Errors);
        Assert.True(File.ReadAllBytes(Path.Combine(received, "noise.bin")).AsSpan().SequenceEqual(File.ReadAllBytes(file)));
        Assert.Equal(["noise.bin"], Directory.GetFiles(received).Select(Path.GetFileName));
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_that_was_interrupted_continues_with_the_next_command(bool isUnix)
    {
        const int Length = 32 << 20;
        using var folder = new TempFolder();
        var file = folder.NoiseFile("noise.bin", Length);
        var slow = folder["slow.hocon"];
        await File.WriteAllTextAsync(slow, "actor-udp.stream-rate-limit = 8 MiB");
        var received = Directory.CreateDirectory(folder["received"]).FullName;
        using var watcher = new FileSystemWatcher(received);
        var middle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Changed += (_, change) => _ = new FileInfo(change.FullPath).Length > Length / 4 && middle.TrySetResult();
        watcher.EnableRaisingEvents = true;
        (var node, var address) = await CommandProcess.Node("--out", received, "--listen", Address(folder, isUnix));
        await using var end = node;
        await using (var first = CommandProcess.Run("send", address, file, "--config", slow))
        {
            await middle.Task.WaitAsync(CommandProcess.TimeLimit);
            watcher.EnableRaisingEvents = false;
            Assert.NotEqual(0, (await first.Stop()).ExitCode);
        }
        await using var second = CommandProcess.Run("send", address, file, "--json");
        (var exitCode, var output) = await second.End();

        Assert.True(exitCode == 0, second.Errors);
        using var json = JsonDocument.Parse(output);
        Assert.InRange(json.RootElement.GetProperty("files")[0].GetProperty("sentBytes").GetInt64(), 1, Length * 3 / 4);
        Assert.True(File.ReadAllBytes(Path.Combine(received, "noise.bin")).AsSpan().SequenceEqual(File.ReadAllBytes(file)));
    }

    private static async Task<CommandProcess> Lines(string address, string lines, params string[] options)
    {
        var send = CommandProcess.Run(["send", address, "--lines", .. options]);
        await send.Write(Encoding.UTF8.GetBytes(lines));
        send.CloseInput();
        return send;
    }

    /// <summary>
    /// An address that stays free while its node is restarted. The system never assigns ports below 32768 itself.
    /// </summary>
    private static string Address(TempFolder folder, bool isUnix)
    {
        if (isUnix && OperatingSystem.IsLinux())
            return $"unix:{folder["node.sock"]}";
        return $"127.0.0.1:{Ports.Reserve()}";
    }
}
