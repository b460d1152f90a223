using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Remote.Transport.DotNetty;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>The first message to a node with DotNetty and TLS.</summary>
public sealed class FirstMessageSpec : TlsNodesSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task It_waits_for_a_node_that_accepts_connections_but_answers_late()
    {
        var tls = new DotNettySslSetup(Root.Issue("node"), suppressValidation: true);
        using var isFree = new ManualResetEventSlim();
        var busy = Start(Remoting.DotNetty, "", tls);
        var log = new AkkaTestKit(busy).CreateTestProbe();
        busy.EventStream.Subscribe(log, typeof(Warning));

        // Akka's own handshake follows a check of the port, and has another logger. It only ends after three more checks.
        var (ofChecks, checks, isHeld) = ((ILoggingAdapter?)null, 0, false);
        var slow = new DotNettySslSetup(tls.Certificate, false, true, (_, _, _, _, logger) =>
        {
            if ((ofChecks ??= logger) != logger)
            {
                Volatile.Write(ref isHeld, true);
                return isFree.Wait(TimeLimit);
            }
            if (Volatile.Read(ref isHeld) && Interlocked.Increment(ref checks) == 3)
                isFree.Set();
            return true;
        });
        var node = Start(Remoting.Udp, "akka.remote.retry-gate-closed-for = 100 ms", slow);

        try
        {
            await Reach(node, busy);
        }
        finally
        {
            isFree.Set();
        }

        Assert.True(isHeld);
        Assert.False(log.HasMessages);
    }

    [Fact]
    public async Task The_check_of_the_certificate_asks_the_other_node_to_close_the_connection()
    {
        // DotNetty reports an attack if the connection ends before its side of the handshake does.
        var certificate = Root.Issue("node");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var node = Start(Remoting.Udp, "", new DotNettySslSetup(certificate, suppressValidation: true));

        node.ActorSelection($"akka.ssl.tcp://shop@{listener.LocalEndpoint}/user").Tell("first");

        using var client = await listener.AcceptTcpClientAsync().WaitAsync(TimeLimit);
        listener.Stop();
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate).WaitAsync(TimeLimit);
        var frame = new byte[8];
        await tls.ReadExactlyAsync(frame).AsTask().WaitAsync(TimeLimit);
        Assert.Equal("0400000012020802", Convert.ToHexString(frame));
    }
}
