using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Accepts TCP connections. If the system returns a connection without its address, as macOS and Wine can, .NET's
/// <c>AcceptAsync</c> throws on the thread pool and ends the process (dotnet/runtime #121848).
/// <c>Accept</c> throws to its caller.
/// </summary>
internal static class Accepting
{
    /// <summary>Waits for a connection, until the listener is disposed.</summary>
    public static Task<Socket> NextAsync(Socket listener) =>
        OperatingSystem.IsLinux() ? listener.AcceptAsync() : OnThreadAsync(listener.Accept);

    /// <summary>Calls <paramref name="accept"/> on a thread of its own, until it returns a connection with an address.</summary>
    public static Task<Socket> OnThreadAsync(Func<Socket> accept) => Task.Factory.StartNew(
        () =>
        {
            while (true)
            {
                try
                {
                    return accept();
                }
                catch (ArgumentException)
                {
                    // .NET doesn't hand this connection over. Its finalizer closes it.
                }
                catch (SocketException e) when (e.SocketErrorCode
                    is SocketError.ConnectionReset or SocketError.ConnectionAborted or SocketError.NotConnected)
                {
                    // The client has reset this connection. Callers pause after an error, which would delay all other clients.
                }
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);
}
