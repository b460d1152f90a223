using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>
/// Sets the options that a socket also works without, and reports those that don't work. An option only counts if it can be read
/// back, because gVisor accepts options that it doesn't have. Specs override <see cref="Set"/> to refuse them. Thread-safe.
/// </summary>
internal class SocketOptions
{
    // If the system refuses even this size in bytes, the socket keeps its default buffer.
    private const int SmallestBuffer = 32 << 10;

    protected SocketOptions()
    {
    }

    /// <summary>The options of the operating system.</summary>
    public static SocketOptions Instance { get; } = new() { Failed = FailedCalls.OfProcess };

    public FailedCalls Failed { get; private init; } = new();

    /// <summary>Sets an option. Returns false if it doesn't work.</summary>
    public bool TrySet(Socket socket, SocketOption option, int value)
    {
        var problem = Write(socket, option, value) ?? Verify(socket, option, value);
        if (problem is not null)
            Failed.Report(option.Name, problem, option.Effect);
        return problem is null;
    }

    /// <summary>Asks for the size of a buffer, in bytes.</summary>
    /// <returns>The size that the buffer has now. Null if the system doesn't tell.</returns>
    public int? SetBuffer(Socket socket, SocketOption buffer, int size)
    {
        // Above their limit, macOS and the BSDs refuse instead of granting less.
        var problem = Write(socket, buffer, size);
        while (problem is not null && size > SmallestBuffer)
        {
            size /= 2;
            problem = Write(socket, buffer, size);
        }
        if (problem is not null)
        {
            Failed.Report(buffer.Name, problem, buffer.Effect);
            return null;
        }

        // Linux reports twice the granted size. The other half is for its own data.
        return Read(socket, buffer) / (OperatingSystem.IsLinux() ? 2 : 1);
    }

    /// <param name="value">The value of the option.</param>
    /// <param name="call">The system call that sets it.</param>
    protected virtual void Set(int value, Action call) => call();

    /// <returns>The problem, or null.</returns>
    private static string? Verify(Socket socket, SocketOption option, int value)
    {
        if (option.Read is null)
            return null;
        if (Read(socket, option) is not { } found)
            return "the system accepts it, but can't read it back";

        // For a switch that is on, macOS returns any bit.
        var isOn = value == 1 && found != 0;
        return isOn || found == value ? null : $"the system accepts {value}, but keeps {found}";
    }

    private static int? Read(Socket socket, SocketOption option)
    {
        try
        {
            return option.Read!(socket);
        }
        catch (Exception e) when (e is SocketException or NotSupportedException)
        {
            return null;
        }
    }

    /// <returns>The problem, or null.</returns>
    private string? Write(Socket socket, SocketOption option, int value)
    {
        try
        {
            Set(value, () => option.Write(socket, value));
            return null;
        }
        catch (Exception e) when (e is SocketException or NotSupportedException)
        {
            return e.Message;
        }
    }
}
