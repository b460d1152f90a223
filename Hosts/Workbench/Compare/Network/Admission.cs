using System.Net.Sockets;
using ActorUdp.Cli.Console;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>
/// Accepts connections at the control port. The first one with the right greeting is the peer. It closes all others.
/// </summary>
/// <param name="port">The listening socket.</param>
/// <param name="nodes">What the peer is told: the address, and the ports of both transports.</param>
internal sealed class Admission(Socket port, string nodes)
{
    /// <summary>How many connections may wait without a greeting. A further one replaces the oldest.</summary>
    public const int MaximumWaiting = 64;

    private readonly TaskCompletionSource<ControlConnection> _peer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _hasPeer;
    private int _hasNotedVersion;

    /// <summary>
    /// Returns the peer's connection. Later peers are told that the listener is busy, until the token is cancelled.
    /// </summary>
    public Task<ControlConnection> WaitAsync(CancellationToken ended)
    {
        _ = AcceptAsync(ended);
        return _peer.Task.WaitAsync(ended);
    }

    private async Task AcceptAsync(CancellationToken ended)
    {
        var waiting = new List<(Task Greeted, CancellationTokenSource Limit)>();
        while (!ended.IsCancellationRequested)
        {
            try
            {
                var connection = new ControlConnection(await port.AcceptAsync(ended));
                waiting.RemoveAll(other => other.Greeted.IsCompleted);
                if (waiting.Count == MaximumWaiting)
                {
                    await waiting[0].Limit.CancelAsync();
                    waiting.RemoveAt(0);
                }
                var limit = new CancellationTokenSource();
                waiting.Add((GreetAsync(connection, limit.Token), limit));
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // The listener has ended, or a connection was reset before it was accepted.
            }
        }
        waiting.ForEach(other => other.Limit.Cancel());
    }

    private async Task GreetAsync(ControlConnection connection, CancellationToken limit)
    {
        var isPeer = false;
        try
        {
            if ((await connection.ReadAsync(limit)).Split(' ') is not [ControlConnection.Greeting, var version, ..])
                return;
            var own = ControlConnection.Version;
            if (version != own && Interlocked.Exchange(ref _hasNotedVersion, 1) == 0)
                Output.Note($"{connection.Remote} has version {version}, but needs {own}. Waiting for another peer …");
            isPeer = version == own && Interlocked.Exchange(ref _hasPeer, 1) == 0;
            await connection.WriteAsync($"{ControlConnection.Greeting} {own} {(isPeer ? nodes : ControlConnection.Busy)}", limit);
        }
        catch (Exception e) when (e is ControlException or OperationCanceledException)
        {
            // A stray connection, such as a port scan. If it is the peer, the listener's next read fails, too.
        }
        finally
        {
            if (isPeer)
                _peer.SetResult(connection);
            else
                connection.Dispose();
        }
    }
}
