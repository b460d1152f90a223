using System.Net;
using System.Net.Sockets;
using System.Text;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>
/// The TCP connection between both machines. The measuring side sends a line, and the listener answers with one. Lines are short,
/// and contain only printable ASCII, so messages may quote them.
/// </summary>
internal sealed class ControlConnection(Socket socket) : IDisposable
{
    /// <summary>
    /// Begins the first line of both sides. The version follows. In the listener's answer, its IP address and the ports of
    /// ActorUdp and DotNetty follow that, or <see cref="Busy"/>.
    /// </summary>
    public const string Greeting = "actorudp-compare";

    /// <summary>The listener already has a peer.</summary>
    public const string Busy = "busy";

    /// <summary>Sent each second, and returned. It shows that the other machine still runs.</summary>
    public const string Alive = "alive";

    /// <summary>
    /// Ends the run. The listener returns it. All other requests are names of <see cref="NodeProcesses.Transports"/>.
    /// </summary>
    public const string Done = "done";

    public const int MaximumLine = 128;

    /// <summary>How long the other side may be silent. This connection shares a full link with the measured messages.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Both sides need the same version.</summary>
    public static string Version { get; } = ComparePage.VersionOf(typeof(UdpTransport).Assembly.Location);

    public IPAddress Local { get; } = ((IPEndPoint)socket.LocalEndPoint!).Address;

    public IPAddress Remote { get; } = ((IPEndPoint)socket.RemoteEndPoint!).Address;

    /// <summary>Sends a line, and returns the answer. Thread-safe.</summary>
    /// <exception cref="ControlException">The connection has failed.</exception>
    public async Task<string> AskAsync(string line, CancellationToken cancelled)
    {
        await _turn.WaitAsync(cancelled);
        try
        {
            await WriteAsync(line, cancelled);
            return await ReadAsync(cancelled);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <exception cref="ControlException">The connection has failed.</exception>
    public Task WriteAsync(string line, CancellationToken cancelled) =>
        WithinTimeLimitAsync(async limit => await socket.SendAsync(Encoding.ASCII.GetBytes(line + '\n'), limit), cancelled);

    /// <exception cref="ControlException">The connection has failed, or the line is invalid.</exception>
    public Task<string> ReadAsync(CancellationToken cancelled) => WithinTimeLimitAsync(
        async limit =>
        {
            var line = new byte[MaximumLine];
            for (var length = 0; length < line.Length; length++)
            {
                if (await socket.ReceiveAsync(line.AsMemory(length, 1), limit) == 0)
                    throw new ControlException("it has closed the connection");
                if (line[length] == '\n')
                    return Encoding.ASCII.GetString(line, 0, length);
                if (line[length] is < (byte)' ' or > (byte)'~')
                    break;
            }
            throw new ControlException("it has sent data that isn't from `actorudp compare`");
        },
        cancelled);

    public void Dispose() => socket.Dispose();

    private static async Task<T> WithinTimeLimitAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancelled)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        limit.CancelAfter(TimeLimit);
        try
        {
            return await work(limit.Token);
        }
        catch (OperationCanceledException) when (!cancelled.IsCancellationRequested)
        {
            throw new ControlException($"it was silent for {TimeLimit.TotalSeconds} s");
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            throw new ControlException($"the connection has ended ({e.Message})");
        }
    }
}

/// <summary>
/// The other machine has stopped, or doesn't follow the protocol. The message is the reason, such as "it was silent".
/// </summary>
internal sealed class ControlException(string reason) : CommandException(reason);
