using System.Security.Cryptography.X509Certificates;
using ActorUdp.TestKit;
using Akka.Event;
using Akka.Remote.Transport.DotNetty;
using TlsCertificateSource = Akka.IO.TlsCertificateSource;

namespace ActorUdp.Specs.Hosting;

/// <summary>The TLS options of <c>WithRemoting</c> have the same effect with ActorUdp as without it.</summary>
[Trait("Category", "Slow")]
public sealed class AkkaOptionsSpec : IDisposable
{
    private const string Password = "secret";

    private readonly TempFolder _folder = new();
    private readonly X509Certificate2 _good;
    private readonly X509Certificate2 _misnamed;

    public AkkaOptionsSpec()
    {
        using var authority = new CertificateAuthority("shop");
        _good = authority.Issue("good", ["127.0.0.1"]);
        _misnamed = authority.Issue("misnamed", ["shop.example"]);
        File.WriteAllBytes(_folder["good.pfx"], CertificateAuthority.ExportPkcs12(_good, Password));
    }

    public void Dispose()
    {
        _good.Dispose();
        _misnamed.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("certificate", "certificate", "answered")]
    [InlineData("certificate", "misnamed", "answered")]
    [InlineData("certificate, checks host", "misnamed", "refused")]
    [InlineData("misnamed", "certificate, checks host", "answered")]
    [InlineData("certificate, not mutual", "certificate", "refused")]
    [InlineData("certificate", "certificate, not mutual", "answered")]
    [InlineData("certificate, strict", "certificate", "refused")]
    [InlineData("file", "file", "answered")]
    [InlineData("file, strict", "file", "refused")]
    [InlineData("file, pins", "certificate", "answered")]
    [InlineData("file, pins", "misnamed", "refused")]
    [InlineData("misnamed", "file, pins", "refused")]
    [InlineData("folder", "folder", "answered")]
    [InlineData("folder, checks host", "misnamed", "refused")]
    [InlineData("source", "source", "answered")]
    [InlineData("source, pins", "misnamed", "refused")]
    [InlineData("source, off", "source, off", "answered")]
    [InlineData("nothing", "certificate", "doesn't start")]
    public async Task The_same_nodes_are_refused_as_without_ActorUdp(string dialer, string listener, string outcome)
    {
        var tcp = await Try(akka => akka, dialer, listener);
        var udp = await Try(akka => akka.WithActorUdp(), dialer, listener);
        Assert.Equal((outcome, outcome), (tcp, udp));
    }

    private void Apply(string name, RemoteOptions options)
    {
        var ssl = options.Ssl;
        Action apply = name switch
        {
            "certificate" => () => ssl.X509Certificate = _good,
            "misnamed" => () => ssl.X509Certificate = _misnamed,
            "file" => () => ssl.CertificateOptions = new() { Path = _folder["good.pfx"], Password = Password },
            "folder" => () => ssl.CertificateOptions = new() { Path = _folder.Path, Password = Password },
            "source" => () => ssl.CertificateSource = TlsCertificateSource.FromCallback(() => _good),
            "nothing" => () => ssl.CertificateOptions = new(),
            "checks host" => () => ssl.ValidateCertificateHostname = true,
            "not mutual" => () => ssl.RequireMutualAuthentication = false,
            "strict" => () => ssl.SuppressValidation = false,
            "pins" => () => ssl.CustomValidator = CertificateValidation.PinnedCertificate(_good.Thumbprint),
            "off" => () => options.EnableSsl = false,
            _ => throw new ArgumentException(name),
        };
        apply();
    }

    private async Task<string> Try(
        Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder> remoting, string dialer, string listener)
    {
        Task<HostedNode> Start(string names) => HostedNode.Start(akka => remoting(akka.WithRemoting(options =>
        {
            options.HostName = "127.0.0.1";
            options.Port = 0;
            options.EnableSsl = true;
            options.Ssl.SuppressValidation = true;
            foreach (var name in names.Split(", "))
                Apply(name, options);
        })).AddHocon(Warnings.Settings, HoconAddMode.Prepend));

        await using var to = await Start(listener);
        HostedNode from;
        try
        {
            from = await Start(dialer);
        }
        catch (Exception e) when (e is not TimeoutException)
        {
            return "doesn't start";
        }
        await using (from)
        {
            var outcome = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
            var observer = from.System.ActorOf(Props.Create(() => new Observer(outcome)));
            foreach (var node in (HostedNode[])[from, to])
            {
                node.System.EventStream.Subscribe(
                    node.System.ActorOf(Props.Create(() => new Observer(outcome))), typeof(LogEvent));
            }

            // Akka's TCP transport ends a node that refuses another one, maybe before the observer gets the log.
            _ = from.System.WhenTerminated.ContinueWith(_ => outcome.TrySetResult("refused"), TaskScheduler.Default);
            await Eventually.Holds(
                () =>
                {
                    from.System.ActorSelection(new RootActorPath(to.Address) / "user").Tell(new Identify(0), observer);
                    return outcome.Task.IsCompleted;
                },
                () => $"{from.Address} has got no answer, and nobody refuses it.");
            return await outcome.Task;
        }
    }

    private sealed class Observer : ReceiveActor
    {
        public Observer(TaskCompletionSource<string> outcome)
        {
            // Dead letters answer that there is no such actor.
            Receive<ActorIdentity>(identity => identity.Subject is not null && outcome.TrySetResult("answered"));
            Receive<LogEvent>(line => $"{line.Message}" is var text
                && text.Contains("TLS handshake", StringComparison.Ordinal)
                && !text.Contains("didn't complete", StringComparison.Ordinal)
                && outcome.TrySetResult("refused"));
        }
    }
}
