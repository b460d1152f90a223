using System.Text;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Processes with the certificates that <c>actorudp certificates</c> creates.</summary>
public sealed class TlsSpec(TlsSpec.Authorities authorities) : IClassFixture<TlsSpec.Authorities>
{
    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_with_certificates_of_one_authority_exchange_messages_and_refuse_others(bool isUnix)
    {
        using var folder = new TempFolder();
        (var node, var address) = await CommandProcess.Node(
            "--print", "--tls", authorities.Folder("ours", "node1"), "--listen",
            isUnix && OperatingSystem.IsLinux() ? $"unix:{folder["node.sock"]}" : "127.0.0.1:0");
        await using var _ = node;

        await using var ours = await Send(address, "hello\n", "--tls", authorities.Folder("ours", "node2"));
        Assert.True((await ours.End()).ExitCode == 0, ours.Errors);

        await using var theirs = await Send(address, "intruder\n", "--tls", authorities.Folder("theirs", "node2"));
        Assert.Equal(1, (await theirs.End()).ExitCode);
        Assert.Contains("TlsFailed", theirs.Errors, StringComparison.Ordinal);

        await using var plain = await Send(address, "intruder\n");
        Assert.Equal(1, (await plain.End()).ExitCode);
        Assert.Contains("TlsMismatch", plain.Errors, StringComparison.Ordinal);

        Assert.Equal("hello\n", Encoding.UTF8.GetString((await node.Stop()).Output));
    }

    private static async Task<CommandProcess> Send(string address, string lines, params string[] options)
    {
        var send = CommandProcess.Run(["send", address, "--lines", .. options]);
        await send.Write(Encoding.UTF8.GetBytes(lines));
        send.CloseInput();
        return send;
    }

    /// <summary>Two authorities with the certificates of their nodes.</summary>
    public sealed class Authorities : IAsyncLifetime, IDisposable
    {
        private readonly TempFolder _folder = new();

        public string Folder(string authority, string node) => Path.Combine(_folder[authority], node);

        public async Task InitializeAsync()
        {
            foreach (var authority in (string[])["ours", "theirs"])
            {
                await using var run = CommandProcess.Run("certificates", _folder[authority]);
                Assert.True((await run.End()).ExitCode == 0, run.Errors);
            }
        }

        public Task DisposeAsync() => Task.CompletedTask;

        public void Dispose() => _folder.Dispose();
    }
}
