using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Cli.Certificates;
using ActorUdp.Cli.Console;
using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using ActorUdp.Workbench.Bench.Subjects.Actors;
using Akka.Actor.Setup;
using Akka.Remote.Transport.DotNetty;
using Akka.Serialization;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>Where a <see cref="RemoteSystem"/> runs: on loopback, in a namespace of the lab, or on one of two machines.</summary>
/// <param name="Host">The IP address that it listens at.</param>
/// <param name="Port">Its port; 0: any.</param>
/// <param name="Name">The name of the actor system.</param>
/// <param name="Hocon">Settings for this place, with each transport. They override all others.</param>
/// <param name="Serializers">Replace those of Akka.</param>
internal sealed record NodePlace(
    string Host = "127.0.0.1", int Port = 0, string Name = "bench", string Hocon = "", SerializationSetup? Serializers = null);

/// <summary>An actor system whose remote messages take the path that is measured.</summary>
internal class RemoteSystem : IEnd
{
    private const int FrameMargin = 64 * 1024;
    private const int DefaultFrame = 128_000;

    private static readonly TimeSpan _pathLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan _pathCheckInterval = TimeSpan.FromMilliseconds(50);

    private readonly RemotePath? _path;
    private readonly Socket? _occupied;
    private readonly ActivityListener? _spans;
    private readonly bool _isRelease;

    public RemoteSystem(BenchOptions options, NodePlace place)
    {
        _isRelease = options.Release is not null;
        _path = PathOf(options);
        if (options.Main == Subject.AkkaTcp)
        {
            // A node without the UDP port uses TCP.
            _occupied = OccupyUdp();
        }
        var port = (_occupied?.LocalEndPoint as IPEndPoint)?.Port ?? place.Port;
        var frame = _path is null ? Math.Max(DefaultFrame, options.Size + FrameMargin) : DefaultFrame;
        var isClustered = options.Kind == BenchKind.Features || RemoteReceiver.ExtractorOf(options) is not null;
        var provider = isClustered ? "cluster" : "remote";
        if (_path is not null)
        {
            provider = $"{(isClustered ? typeof(UdpClusterActorRefProvider) : typeof(UdpRemoteActorRefProvider)).FullName}, "
                + "ActorUdp.Remote";
        }
        if (options.SampleEvery > 0 && _path is not null)
        {
            // Spans are recorded with all their data, but not exported.
            _spans = new ActivityListener
            {
                ShouldListenTo = source => source.Name == "ActorUdp",
                Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            };
            ActivitySource.AddActivityListener(_spans);
        }

        // Akka applies the same certificate and rules to both transports.
        var certificate = options.TlsFolder is null ? null : NodeFolder.ReadForTls(options.TlsFolder);
        var config = ConfigurationFactory.ParseString($$"""
            {{(_path is null ? "" : options.Settings)}}
            {{(_spans is null ? "" : "actor-udp.traces = on")}}
            {{options.GetFormat().Hocon}}
            akka {
              loglevel = ERROR
              stdout-loglevel = OFF
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              # All nodes of a cluster end together, so none needs to leave.
              coordinated-shutdown.run-by-actor-system-terminate = {{(isClustered ? "off" : "on")}}
              actor.provider = "{{provider}}"
              remote.dot-netty.tcp {
                hostname = "{{place.Host}}"
                port = {{port}}
                enable-ssl = {{(certificate is null ? "off" : "on")}}
                maximum-frame-size = {{frame}}b
                send-buffer-size = {{Math.Max(256_000, frame)}}b
                receive-buffer-size = {{Math.Max(256_000, frame)}}b
              }
              # A saturated machine delays heartbeats.
              cluster.failure-detector.acceptable-heartbeat-pause = 60 s
            }
            {{place.Hocon}}
            """);
        if (_path is not null && options.ConfigFile is { } file)
            config = config.WithFallback(ConfigurationFile.Load(file));
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        if (certificate is not null)
        {
            setup = setup.And(
                new DotNettySslSetup(certificate, false, true, CertificateValidation.PinnedCertificate(certificate.Thumbprint)));
        }
        try
        {
            System = ActorSystem.Create(place.Name, place.Serializers is null ? setup : setup.And(place.Serializers));
        }
        catch (ConfigurationException e)
        {
            throw new CommandException(e.Message, ExitCode.Failure, e);
        }
    }

    public ActorSystem System { get; }

    public string Address => ((ExtendedActorSystem)System).Provider.DefaultAddress.ToString();

    /// <summary>Creates an actor that receives the messages of a <see cref="RemoteSender"/>, and returns its count.</summary>
    public ArrivalTally AddCounter(string name, BenchOptions options)
    {
        var arrivals = new ArrivalTally();
        System.ActorOf(Props.Create<CountingActor>(arrivals, options.Grant), name);
        return arrivals;
    }

    /// <summary>
    /// Completes when all peers are reached by the path that is measured, or after a limit. If a busy node answers late over UDP,
    /// messages take TCP until the next attempt.
    /// </summary>
    public async Task WhenOnPathAsync(CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (FindStray() is not null && Stopwatch.GetElapsedTime(started) < _pathLimit)
            await Task.Delay(_pathCheckInterval, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Checks that since the last call all messages have taken the path that is measured, and were intact.</summary>
    /// <returns>The problem, or null.</returns>
    public string? CheckPath()
    {
        if (_path is null)
            return OrderNumber.Problem;

        // A release has other internals. A try of TCP beside UDP that works is a part of what is measured.
        var hasUdpFailed = !_isRelease && TakeFailureOfUdp();
        return FindStray() is { } stray ? $"messages to {stray.Address} took {stray.Path}, not {_path}"
            : _path == RemotePath.Udp && hasUdpFailed ? "datagrams took TCP, because UDP had failed"
            : OrderNumber.Problem;
    }

    /// <summary>Returns whether the node has needed TCP since the last call.</summary>
    public bool HasUsedTcp() => _path is null || TakeFailureOfUdp()
        || RemotePeerStatus.Of(System).Any(peer => peer.Path is RemotePath.Tcp or RemotePath.AkkaRemote);

    private static RemotePath? PathOf(BenchOptions options) => options.Main switch
    {
        Subject.AkkaUdp when ConfigurationFactory.ParseString(options.Settings).GetString("actor-udp.path") == "tcp" =>
            RemotePath.Tcp,
        Subject.AkkaUdp => RemotePath.Udp,
        Subject.AkkaTcp => RemotePath.Tcp,
        _ => null,
    };

    private bool TakeFailureOfUdp()
    {
        var socket = NodeWiring.Of(System)!.Links.Socket;
        var wasNeeded = socket.WasNeeded;
        socket.WasNeeded = false;
        return wasNeeded;
    }

    private RemotePeerStatus? FindStray() =>
        _path is null ? null : RemotePeerStatus.Of(System).FirstOrDefault(peer => peer.Path != _path);

    /// <summary>Takes a UDP port. The TCP port with the same number is free.</summary>
    private static Socket OccupyUdp()
    {
        while (true)
        {
            var udp = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            udp.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            using var tcp = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                tcp.Bind(udp.LocalEndPoint!);
                return udp;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                udp.Dispose();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await System.Terminate().ConfigureAwait(false);
        _occupied?.Dispose();
        _spans?.Dispose();
        OrderNumber.Problem = null;
    }
}
