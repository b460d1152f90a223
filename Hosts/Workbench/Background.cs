using System.Net.Sockets;
using System.Security.Authentication;

namespace ActorUdp.Workbench;

/// <summary>Runs blocking work on threads of its own, so that it neither waits for the thread pool nor occupies it.</summary>
internal static class Background
{
    public static Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Starts work that ends when its socket is closed.</summary>
    public static void Serve(Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or AuthenticationException)
        {
            // Either end has closed the socket.
        }
    })
    { IsBackground = true }.Start();
}
