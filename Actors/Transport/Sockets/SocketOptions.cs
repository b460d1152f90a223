using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Sets the options that a socket also works without. Old kernels, emulators and sandboxes refuse some of them, so a refusal is
/// no error. Specs override <see cref="Set"/> to refuse them. Thread-safe.
/// </summary>
internal class SocketOptions
{
    protected SocketOptions()
    {
    }

    /// <summary>The options of the operating system.</summary>
    public static SocketOptions Instance { get; } = new();

    /// <summary>Sets an option that .NET knows. Returns false if the system refuses it.</summary>
    public bool TrySet(Socket socket, SocketOptionLevel level, SocketOptionName option, int value) =>
        Try(value, () => socket.SetSocketOption(level, option, value));

    /// <summary>Sets an option with the system's own numbers. Returns false if the system refuses it.</summary>
    public bool TrySetRaw(Socket socket, int level, int option, int value) =>
        Try(value, () => socket.SetRawSocketOption(level, option, BitConverter.GetBytes(value)));

    /// <summary>Sets an option that has a control code (Windows). Returns false if the system refuses it.</summary>
    public bool TryControl(Socket socket, int code, int value) =>
        Try(value, () => socket.IOControl(code, BitConverter.GetBytes(value), null));

    /// <param name="value">The value of the option.</param>
    /// <param name="call">The system call that sets it.</param>
    protected virtual void Set(int value, Action call) => call();

    private bool Try(int value, Action call)
    {
        try
        {
            Set(value, call);
            return true;
        }
        catch (Exception e) when (e is SocketException or NotSupportedException)
        {
            return false;
        }
    }
}
