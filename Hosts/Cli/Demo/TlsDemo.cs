using System.Security.Cryptography.X509Certificates;
using ActorUdp.Cli.Certificates;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Endpoints;
using ActorUdp.Security;
using static ActorUdp.Cli.Clusters.ProcessCluster;

namespace ActorUdp.Cli.Demo;

/// <summary>
/// The demo of TLS: a cluster of three processes refuses nodes without a suitable certificate, and gets a new authority and new
/// certificates while it works. Every step is verified. Disposing kills the processes and deletes the certificates.
/// </summary>
internal sealed class TlsDemo : IDisposable
{
    private static readonly TimeSpan _loadTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _checkLimit = TimeSpan.FromSeconds(30);
    private static readonly string[] _hosts = [DemoHost.CertificateName, "127.0.0.1"];

    private readonly DemoReport _report;
    private readonly CancellationToken _cancelled;
    private readonly CertificateFolder _certificates;
    private readonly ProcessCluster _cluster;
    private LocalAuthority? _firstAuthority;

    /// <param name="report">Runs and prints the steps.</param>
    /// <param name="cancelled">Ends the demo early.</param>
    public TlsDemo(DemoReport report, CancellationToken cancelled)
    {
        _report = report;
        _cancelled = cancelled;
        _cluster = new ProcessCluster(DemoHost.Options(), cancelled);
        _certificates = new CertificateFolder(_cluster.FolderFor("nodes"));
    }

    /// <exception cref="CommandException">A step failed. The message says why.</exception>
    public async Task RunAsync()
    {
        _report.Print("""
            With TLS, the nodes of a cluster prove who they are with certificates, and encrypt their messages. This demo takes about
            half a minute. Every step is verified.
            """);
        await _report.ExplainAsync(_cluster.Members, async () =>
        {
            await _report.StepAsync("Start three nodes (A, B and C). The same authority has issued their certificates.", StartAsync);
            await _report.StepAsync("Connect to A without a certificate, and with three that aren't suitable.", RefuseAsync);
            await _report.StepAsync("Replace the authority and all certificates while the nodes work.", RotateAsync);
            await _report.StepAsync("Start D, which trusts only the new authority.", JoinAsync);
        });
        _report.Print($"""
            All steps succeeded, in {Human.Duration(_report.Time)}. To use TLS:
            - Create certificates to try it out: ./actorudp certificates certs
            - Call WithActorUdp(options => options.Tls = TlsOptions.FromFolder("certs/node1")).
            - Change the seed nodes: their addresses begin with akka.ssl.tcp://.
            - Replace the files to renew certificates. The nodes read them while they run.
            """);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _firstAuthority?.Dispose();
    }

    /// <summary>Issues certificates for new nodes, starts them, and waits until all actors answer.</summary>
    private async Task AddAsync(params string[] names)
    {
        _certificates.Issue([.. names], _hosts, replacesAuthority: false);
        await _cluster.StartAsync([.. names.Select(name => _cluster.Add(name, all => all with { Tls = FolderOf(name).Path }))]);
        await _cluster.AllDoAsync("regions", ("count", _cluster.Members.Count));
        await _cluster.AllDoAsync("check");
    }

    private async Task<string> StartAsync()
    {
        await AddAsync("A", "B", "C");
        _firstAuthority = _certificates.ReadAuthority();
        foreach (var member in _cluster.Members)
            Require((bool)(await member.DoAsync("certificates"))["isEncrypted"]!, $"{member.Name} has a connection without TLS");
        return $"After {_report.StepTime}, they were a cluster. All connections are encrypted.";
    }

    private async Task<string> RefuseAsync()
    {
        using var another = new LocalAuthority("another authority");
        var own = _firstAuthority!;
        var a = _cluster.Members[0];
        string[] reasons =
        [
            await RefuseAsync(a, "NoCertificate", null),
            await RefuseAsync(a, "Untrusted", another.Issue("foreign", _hosts)),
            await RefuseAsync(a, "WrongName", own.Issue("misnamed", ["shop.example"])),
            await RefuseAsync(a, "Expired", own.Issue("expired", _hosts, notAfter: DateTimeOffset.UtcNow.AddMinutes(-1))),
        ];
        return $"A has refused all of them. The logs of both ends say why:{string.Concat(reasons)}";
    }

    private async Task<string> RotateAsync()
    {
        var rotated = RotateFilesAsync();
        long answered = 0;
        do
        {
            // A measurement ends when all requests are answered. If a message was lost, it would never end.
            var results = await _cluster.AllDoAsync("measure", ("seconds", _loadTime.TotalSeconds));
            answered += results.Sum(result => (long)result["answered"]!);
        }
        while (!rotated.IsCompleted);
        await rotated;
        return $"After {_report.StepTime}, only the new ones were in use. Meanwhile, the nodes sent "
            + $"{Human.Count(answered)} requests to each other, and got an answer to each.";
    }

    /// <summary>
    /// Changes the files like three runs of <c>actorudp certificates</c>. After each run, all nodes must have read the files.
    /// </summary>
    private async Task RotateFilesAsync()
    {
        // First, nodes trust both authorities. Then the new one issues the certificates. Then nodes trust only the new one.
        foreach (var replacesAuthority in (bool[])[true, false, false])
        {
            _certificates.Issue([.. _cluster.Members.Select(member => member.Name)], _hosts, replacesAuthority);
            await Task.WhenAll(_cluster.Members.Select(HasReadFilesAsync));
        }
    }

    private async Task HasReadFilesAsync(Member member)
    {
        using var certificate = FolderOf(member.Name).Read()!;
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(FolderOf(member.Name).Authorities);
        var expected = string.Join(' ', authorities.Select(authority => authority.Thumbprint));
        await _cluster.UntilAsync(
            async () => await member.DoAsync("certificates") is var used
                && (string?)used["certificate"] == certificate.Thumbprint && (string?)used["authorities"] == expected,
            _checkLimit,
            () => $"{member.Name} doesn't use its new certificate");
    }

    private async Task<string> JoinAsync()
    {
        await AddAsync("D");
        var refusal = await RefuseAsync(_cluster.Members[^1], "Untrusted", _firstAuthority!.Issue("old", _hosts));
        return $"D has joined, so the others use certificates of the new authority. D refuses an old one:{refusal}";
    }

    /// <summary>Connects to a member of the cluster, which must refuse it.</summary>
    /// <param name="member">The member.</param>
    /// <param name="reason">The reason that the member must report.</param>
    /// <param name="certificate">The certificate. Null: no TLS.</param>
    /// <returns>The errors that both nodes report.</returns>
    private async Task<string> RefuseAsync(Member member, string reason, X509Certificate2? certificate)
    {
        var folder = certificate is null ? null : WriteFolder(certificate);
        var address = Address.Parse(member.Address);
        var options = new HostOptions { DefaultName = "another node", TlsFolder = folder, IsClient = true, Settings = "akka.loglevel = ERROR\n" };
        await using var other = await HostSystem.StartAsync(options, system =>
            UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Time = new SlowClock() }));
        try
        {
            await other.ConnectAsync(new PeerAddress(address.Host, address.Port!.Value), _cancelled);
        }
        catch (PeerFailedException refused)
        {
            var said = await member.WaitAsync(e => e.Text("reason") == reason, $"has refused a connection ({reason})");
            return $"\n   {member.Name}: {said.Text("text")}\n      The other node: {refused.InnerException!.Message}";
        }
        throw new NodeProcessException($"{member.Name} should refuse the node ({reason}), but has accepted it");
    }

    private string WriteFolder(X509Certificate2 certificate)
    {
        var folder = new NodeFolder(_cluster.FolderFor("other"));
        folder.WriteAuthorities(File.ReadAllText(FolderOf(_cluster.Members[0].Name).Authorities));
        folder.Write(certificate);
        certificate.Dispose();
        return folder.Path;
    }

    private NodeFolder FolderOf(string member) => new(Path.Combine(_cluster.FolderFor("nodes"), member));

    /// <summary>
    /// A clock that is 30 minutes slow. Without it, the node wouldn't start with the expired certificate. Certificates are valid
    /// from an hour before they are issued.
    /// </summary>
    private sealed class SlowClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(-30);
    }
}
