using ActorUdp.Cli.Console;
using ActorUdp.Security;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>
/// Compares a record in several formats over ActorUdp with the same record over DotNetty, in Akka's default format or with
/// the application's serializer, and over Orleans.
/// Small Protobuf messages are also compared with Proto.Actor.
/// </summary>
/// <param name="options">The number and length of runs, and the settings. With a release, that is the only rival.</param>
/// <param name="formats">The formats of ActorUdp's messages.</param>
/// <param name="parts">What is measured.</param>
internal sealed class RecordBench(BenchOptions options, IReadOnlyList<MessageFormat> formats, IReadOnlyList<RecordPart> parts)
{
    private readonly BenchOptions _options = options with { Size = MessageFormat.RecordSize, Release = null };

    /// <summary>How many runs there are, for progress.</summary>
    public int Runs => _options.Runs * parts.SelectMany(ComparisonsOf).Sum(transports => transports.Length);

    /// <exception cref="CommandException">A transport failed.</exception>
    public async Task<RecordReport> RunAsync(BenchRun run)
    {
        var results = new List<RecordResult>();
        foreach (var part in parts)
        {
            foreach (var transports in ComparisonsOf(part))
            {
                await run.RenewAsync().ConfigureAwait(false);

                // With --tls, all parts have certificates already.
                using var keys = part == RecordPart.WithSecret && _options.TlsFolder is null ? new RunCertificates() : null;
                var protectedOnes = keys is null
                    ? transports
                    : Array.ConvertAll(transports, transport => Encrypt(transport, keys));
                var figures = await run.MeasureAsync(protectedOnes, waitsForCompiler: true).ConfigureAwait(false);
                results.AddRange(figures.Select(f => new RecordResult(part, f)));
            }
        }
        return new RecordReport(_options, results);
    }

    private static BenchOptions Encrypt(BenchOptions transport, RunCertificates keys)
    {
        if (transport.Main != Subject.AkkaUdp)
            return transport with { TlsFolder = keys.NodeFolder };
        var file = Path.Combine(Path.GetDirectoryName(keys.NodeFolder)!, "secret");
        if (!File.Exists(file))
            File.WriteAllText(file, Secret.Create());
        return transport.WithSecret(file);
    }

    /// <summary>The groups of transports that take turns.</summary>
    private IEnumerable<BenchOptions[]> ComparisonsOf(RecordPart part) => options.Release is { } release
        ? TransportsOf(part).Where(own => own.Main == Subject.AkkaUdp).Select(own =>
            (BenchOptions[])[own, own with { Release = release }])
        : [[.. TransportsOf(part)]];

    private IEnumerable<BenchOptions> TransportsOf(RecordPart part)
    {
        var options = part.Options(_options);

        // The other formats are only configured for orders.
        var usable = options.Entities == 0 ? formats : formats.Intersect([MessageFormat.Default, MessageFormat.Fast]);
        foreach (var format in part.Format is { } only ? [only] : usable)
            yield return options with { Main = Subject.AkkaUdp, Format = format.Name };
        var rivals = usable.Select(format => format.RivalName).Prepend(MessageFormat.Default.Name).Distinct();
        foreach (var rival in part.Format is null ? rivals : [part.Format.Name])
            yield return options with { Main = Subject.Akka, Format = rival };

        // The other frameworks would be measured without TLS. Calls of Orleans are usually answered.
        if (_options.TlsFolder is not null || part == RecordPart.WithSecret)
            yield break;
        if (part.Format == MessageFormat.Protobuf)
            yield return options with { Main = Subject.ProtoActor, Format = part.Format.Name };
        else if (options.Kind == BenchKind.PingPong)
            yield return options with { Main = Subject.Orleans };
    }
}
