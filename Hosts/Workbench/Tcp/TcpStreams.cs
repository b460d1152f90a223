using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ActorUdp.Cli.Certificates;
using ActorUdp.Workbench.Bench;

namespace ActorUdp.Workbench.Tcp;

/// <summary>
/// Connections of kernel TCP with blocking calls and without Nagle's algorithm. <see cref="Subject.TcpTls"/> adds TLS 1.3, with
/// the same certificate at both ends.
/// </summary>
internal sealed class TcpStreams(BenchOptions options)
{
    /// <summary>
    /// Congestion control in the lab: the default of Linux, whatever this machine uses. It is set per socket, because network
    /// namespaces may not offer all algorithms of the machine.
    /// </summary>
    public const string Congestion = "cubic";

    private const int CongestionOption = 13; // TCP_CONGESTION

    private readonly X509Certificate2? _certificate =
        options.Main == Subject.TcpTls ? NodeFolder.ReadForTls(options.TlsFolder) : null;

    /// <summary>Accepts connections until the returned socket is closed. The system chooses the port.</summary>
    /// <param name="serve">Reads from a connection until its end, on a thread of its own.</param>
    public Socket Listen(Action<Stream> serve)
    {
        var listener = NewSocket();
        listener.Bind(new IPEndPoint(IPAddress.Parse(options.ReceiverHost), 0));
        listener.Listen();
        Background.Serve(() =>
        {
            while (listener.Accept() is { } socket)
            {
                Background.Serve(() =>
                {
                    using var stream = Open(socket, isServer: true);
                    serve(stream);
                });
            }
        });
        return listener;
    }

    public Stream Connect(string address)
    {
        var socket = NewSocket();
        socket.Connect(IPEndPoint.Parse(address));
        return Open(socket, isServer: false);
    }

    // Accepted sockets inherit the congestion control.
    private Socket NewSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        if (options.IsInLab)
            socket.SetRawSocketOption((int)ProtocolType.Tcp, CongestionOption, Encoding.ASCII.GetBytes(Congestion));
        return socket;
    }

    private Stream Open(Socket socket, bool isServer)
    {
        socket.NoDelay = true;
        var bytes = new NetworkStream(socket, ownsSocket: true);
        if (_certificate is null)
            return bytes;
        var tls = new SslStream(bytes, leaveInnerStreamOpen: false, (_, other, _, _) => _certificate.Equals(other));
        if (isServer)
            tls.AuthenticateAsServer(_certificate, clientCertificateRequired: true, SslProtocols.Tls13, false);
        else
            tls.AuthenticateAsClient("localhost", [_certificate], SslProtocols.Tls13, checkCertificateRevocation: false);
        return tls;
    }
}
