namespace ActorUdp.Workbench.Bench;

/// <summary>A transport that is measured.</summary>
internal enum Subject
{
    ActorUdp,

    /// <summary>Bare UDP datagrams without retransmission. This is the upper limit.</summary>
    Raw,

    /// <summary>Kernel TCP with length-prefixed messages.</summary>
    Tcp,

    /// <summary>Akka's actor references over DotNetty (TCP).</summary>
    Akka,

    /// <summary>Akka's actor references over ActorUdp with UDP.</summary>
    AkkaUdp,

    /// <summary>Akka's actor references over ActorUdp with TCP.</summary>
    AkkaTcp,

    /// <summary>ActorUdp without TLS.</summary>
    Plain,

    /// <summary>As <see cref="Tcp"/>, with TLS 1.3 (<c>SslStream</c>).</summary>
    TcpTls,

    /// <summary>ActorUdp over unix sockets.</summary>
    Unix,

    /// <summary>Microsoft Orleans: calls from a client to a silo.</summary>
    Orleans,

    /// <summary>Proto.Actor with Proto.Remote (gRPC).</summary>
    ProtoActor,
}

/// <summary>The names of transports on the command line and in results.</summary>
internal static class SubjectNames
{
    public static string NameOf(Subject subject) => subject switch
    {
        Subject.AkkaUdp => "akka-udp",
        Subject.AkkaTcp => "akka-tcp",
        Subject.TcpTls => "tcp-tls",
        Subject.ProtoActor => "proto-actor",
        _ => subject.ToString().ToLowerInvariant(),
    };

    /// <summary>Returns the transports that ActorUdp can be compared with.</summary>
    public static IReadOnlyList<Subject> RivalsIn(BenchKind kind)
    {
        if (kind == BenchKind.Replicas)
            return [Subject.Tcp, Subject.Unix, Subject.Plain, Subject.TcpTls];
        Subject[] rivals =
            [Subject.Tcp, Subject.Akka, Subject.AkkaUdp, Subject.AkkaTcp, Subject.Unix, Subject.Plain, Subject.TcpTls];
        // bare datagrams have no order, so nothing holds them up
        return kind == BenchKind.Hol ? rivals : [Subject.Raw, .. rivals];
    }
}
