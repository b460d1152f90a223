using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using ActorUdp.Protocol;

namespace ActorUdp.Sockets;

/// <summary>
/// Idle connections of the operating system. The dialer sends the ticket and its port, and the listener answers with its UID.
/// Then the dialer only sends TCP's keep-alives: a process that ends with unread data would reset the connection.
/// </summary>
/// <param name="options">Sets the options of the sockets.</param>
internal sealed class IdleConnections(SocketOptions options) : IIdleConnections
{
    private const int TicketSize = 16;
    private const int GreetingSize = TicketSize + sizeof(ushort);
    private const int AnswerSize = AkkaUid.Size + 1;
    private const byte StoppedByte = 1;

    private static readonly TimeSpan _handshakeTimeout = TimeSpan.FromSeconds(5);

    public static IdleConnections Instance { get; } = new(SocketOptions.Instance);

    public bool CanReset()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        return options.TrySet(socket, SocketOption.ResetOnClose, 1);
    }

    public bool IsOwn(IPAddress address)
    {
        try
        {
            return IPAddress.IsLoopback(address) || NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(device => device.GetIPProperties().UnicastAddresses)
                .Any(own => own.Address.GetAddressBytes().AsSpan().SequenceEqual(address.GetAddressBytes()));
        }
        catch (NetworkInformationException)
        {
            return false;
        }
    }

    public IDisposable Listen(IPEndPoint local, UInt128 ticket, AkkaUid uid, out int port, CancellationToken stopped = default)
    {
        var socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (local.Address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            socket.Bind(local);
            socket.Listen();
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        return new Work(new Acceptor(socket, ticket, uid, options, stopped).RunAsync);
    }

    public IDisposable Open(IPEndPoint remote, UInt128 ticket, AkkaUid uid, Action<IdleState> report) =>
        new Work(async ended => report(await DialAsync(remote, ticket, uid, report, ended).ConfigureAwait(false)));

    private async Task<IdleState> DialAsync(
        IPEndPoint remote, UInt128 ticket, AkkaUid uid, Action<IdleState> report, CancellationToken ended)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            using var handshake = Limited(ended);
            await socket.ConnectAsync(remote, handshake.Token).ConfigureAwait(false);
            KeepAlive(socket, options);
            var greeting = new byte[GreetingSize];
            BinaryPrimitives.WriteUInt128LittleEndian(greeting, ticket);
            var local = (IPEndPoint)socket.LocalEndPoint!;
            BinaryPrimitives.WriteUInt16LittleEndian(greeting.AsSpan(TicketSize), (ushort)local.Port);
            await socket.SendAsync(greeting, handshake.Token).ConfigureAwait(false);
            if (await ReadAsync(socket, AnswerSize, handshake.Token).ConfigureAwait(false) is not { } answer
                || AkkaUid.Read(answer) != uid)
            {
                return IdleState.Broken;
            }
            if (answer[^1] != 1)
                return IdleState.Indirect;

            // The read starts first, because Wine reports a reset as FIN if no receive waits for it.
            var end = ReadAsync(socket, 1, ended);
            report(IdleState.Opened);
            return await end.ConfigureAwait(false) switch
            {
                null => IdleState.Closed,
                [StoppedByte] => IdleState.Stopped,
                _ => IdleState.Broken,
            };
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? IdleState.Refused : IdleState.Broken;
        }
        finally
        {
            Reset(socket);
        }
    }

    /// <returns>Null if the connection has ended with FIN.</returns>
    private static async Task<byte[]?> ReadAsync(Socket socket, int length, CancellationToken cancelled)
    {
        var bytes = new byte[length];
        for (var count = 0; count < length;)
        {
            var read = await socket.ReceiveAsync(bytes.AsMemory(count), cancelled).ConfigureAwait(false);
            if (read == 0)
                return null;
            count += read;
        }
        return bytes;
    }

    private static CancellationTokenSource Limited(CancellationToken ended)
    {
        var limited = CancellationTokenSource.CreateLinkedTokenSource(ended);
        limited.CancelAfter(_handshakeTimeout);
        return limited;
    }

    // A connection that the other end has lost is found after 2 s, and a silent one is given up after 12 s.
    private static void KeepAlive(Socket socket, SocketOptions options)
    {
        options.TrySet(socket, SocketOption.KeepAlive, 1);
        options.TrySet(socket, SocketOption.KeepAliveTime, 2);
        options.TrySet(socket, SocketOption.KeepAliveInterval, 1);
        options.TrySet(socket, SocketOption.KeepAliveCount, 10);
    }

    // Dispose would send FIN.
    private static void Reset(Socket? socket) => socket?.Close(timeout: 0);

    /// <summary>Runs a task on the thread pool. Disposing cancels it.</summary>
    private sealed class Work : IDisposable
    {
        private readonly CancellationTokenSource _ended = new();

        public Work(Func<CancellationToken, Task> run) => _ = Task.Run(() => run(_ended.Token));

        public void Dispose() => _ended.Cancel();
    }

    private sealed class Acceptor(Socket listener, UInt128 ticket, AkkaUid uid, SocketOptions options, CancellationToken stopped)
    {
        // Connections without a ticket have their own limits, so that they can't displace those of members.
        private const int MaximumUnknownPerHost = 64;
        private const int MaximumUnknown = 256;
        private const int MaximumMembers = 4_096;

        // After an error, such as too many open files.
        private static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

        private readonly HostCounts _unknown = new();
        private readonly HostCounts _members = new();

        public async Task RunAsync(CancellationToken ended)
        {
            using var closed = ended.Register(listener.Dispose);
            while (!ended.IsCancellationRequested)
            {
                try
                {
                    _ = ServeAsync(await Accepting.NextAsync(listener).ConfigureAwait(false), ended);
                }
                catch (Exception e) when (e is SocketException or ObjectDisposedException)
                {
                    await Task.Delay(_pause, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }

        private static async Task WithinAsync(HostCounts counts, ulong host, int limit, int limitOfAll, Func<Task> run)
        {
            if (!counts.TryAdd(host, limit, limitOfAll))
                return;
            try
            {
                await run().ConfigureAwait(false);
            }
            finally
            {
                counts.Remove(host);
            }
        }

        private async Task ServeAsync(Socket socket, CancellationToken ended)
        {
            try
            {
                var source = (IPEndPoint)socket.RemoteEndPoint!;
                var host = HostCounts.HostOf(source.Serialize());
                byte[]? greeting = null;
                await WithinAsync(_unknown, host, MaximumUnknownPerHost, MaximumUnknown, async () =>
                {
                    using var handshake = Limited(ended);
                    greeting = await ReadAsync(socket, GreetingSize, handshake.Token).ConfigureAwait(false);
                }).ConfigureAwait(false);
                if (greeting is null || !HasTicket(greeting))
                    return;
                await WithinAsync(_members, host, MaximumMembers / 4, MaximumMembers, async () =>
                {
                    KeepAlive(socket, options);
                    var answer = new byte[AnswerSize];
                    uid.Write(answer);

                    // A proxy connects from a port of its own.
                    answer[^1] = Convert.ToByte(
                        BinaryPrimitives.ReadUInt16LittleEndian(greeting.AsSpan(TicketSize)) == source.Port);
                    await socket.SendAsync(answer, ended).ConfigureAwait(false);

                    // On the thread that cancels, so that it is sent before the process can end.
                    using var said = stopped.Register(() => socket.Send([StoppedByte], SocketFlags.None, out _));
                    await ReadAsync(socket, 1, ended).ConfigureAwait(false);
                }).ConfigureAwait(false);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // The dialer opens another connection.
            }
            finally
            {
                Reset(socket);
            }
        }

        private bool HasTicket(byte[] greeting)
        {
            Span<byte> expected = stackalloc byte[TicketSize];
            BinaryPrimitives.WriteUInt128LittleEndian(expected, ticket);
            return CryptographicOperations.FixedTimeEquals(expected, greeting.AsSpan(0, TicketSize));
        }
    }
}
