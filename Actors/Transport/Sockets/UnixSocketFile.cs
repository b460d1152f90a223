using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using ActorUdp.Sockets.Linux;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Sockets;

/// <summary>
/// Creates and removes the files of unix datagram sockets. A node listens on a file that its peers know. A socket that sends to
/// one peer has a file next to that of the peer, so that the peer can answer: its name is that of the peer's file, and 8 random
/// digits.
/// </summary>
internal static class UnixSocketFile
{
    private const int RandomDigits = 8;

    // SO_MEMINFO returns so many numbers. The size of the sent datagrams that aren't read yet is followed by its limit.
    private const int MemoryNumbers = 9;
    private const int SendMemory = 2;

    private const int MaximumListenerPath = UnixEndPoint.MaximumPath - RandomDigits - 1;

    // The umask of the process can remove the rights of the group, but others never get any.
    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    // A file exists for a moment before its socket can be reached.
    private static readonly TimeSpan _youngest = TimeSpan.FromSeconds(10);

    /// <summary>Creates a socket with a given file. Replaces the file of a process that has ended without removing it.</summary>
    /// <exception cref="SocketException">The file can't be created, or isn't a socket, or another process uses it.</exception>
    public static Socket Listen(UnixEndPoint local, SocketBuffers buffers) => Bind(local, buffers, replaces: true);

    /// <summary>Creates a socket that sends to a peer.</summary>
    /// <exception cref="SocketException">The file can't be created.</exception>
    public static Socket Connect(UnixEndPoint remote, SocketBuffers buffers) =>
        Bind(
            new UnixEndPoint($"{WithoutDigits(remote.Path)}-{RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true)}"),
            buffers,
            replaces: false);

    /// <summary>Removes the file of a closed socket, unless another process has replaced it.</summary>
    public static void Remove(UnixEndPoint closed)
    {
        // Without the lock, the file could be a new one now. The next process that listens there replaces it.
        using var folder = LockFolder(closed);
        if (folder is not null)
            RemoveStale(closed);
    }

    /// <summary>Why peers can't reach a listening socket any more, or get no answers from it. Null if it works.</summary>
    public static string? ProblemOf(Socket listening, UnixEndPoint local)
    {
        if (!local.Exists)
            return "its file was deleted";
        try
        {
            Span<uint> memory = stackalloc uint[MemoryNumbers];
            listening.GetRawSocketOption(LibC.SolSocket, LibC.MemoryInformation, MemoryMarshal.AsBytes(memory));
            return memory[SendMemory] >= memory[SendMemory + 1]
                ? "its send buffer is full of datagrams that peers don't read"
                : null;
        }
        catch (SocketException e)
        {
            // Systems that only imitate Linux, such as gVisor, don't tell.
            FailedCalls.OfProcess.Report("SO_MEMINFO", e.Message, "A unix socket with a full send buffer isn't replaced.");
            return null;
        }
    }

    /// <summary>Removes the files of peers that have ended without doing it.</summary>
    public static void RemoveStalePeers(UnixEndPoint local)
    {
        try
        {
            foreach (var file in new DirectoryInfo(FolderOf(local)).EnumerateFiles($"{Path.GetFileName(local.Path)}-*"))
            {
                if (WithoutDigits(file.FullName) == local.Path && DateTime.UtcNow - file.LastWriteTimeUtc > _youngest)
                    RemoveStale(new UnixEndPoint(file.FullName));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // They do no harm.
        }
    }

    private static Socket Bind(UnixEndPoint local, SocketBuffers buffers, bool replaces)
    {
        if (!OperatingSystem.IsLinux())
            throw new SocketException((int)SocketError.AddressFamilyNotSupported, "unix: addresses need Linux");
        if (Encoding.UTF8.GetByteCount(WithoutDigits(local.Path)) > MaximumListenerPath)
            throw new SocketException((int)SocketError.InvalidArgument, $"the path is longer than {MaximumListenerPath} bytes");
        if (!Directory.Exists(FolderOf(local)))
            throw new SocketException((int)SocketError.AddressNotAvailable, "the folder doesn't exist");
        var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            buffers.ApplyTo(socket);
            using (var handle = new SafeFileHandle(socket.Handle, ownsHandle: false))
            {
                // The file has this mode from its first moment.
                File.SetUnixFileMode(handle, Mode);
            }
            using var folder = replaces ? LockFolder(local) : null;
            if (replaces && RemoveStale(local) is { } problem)
                throw problem;
            socket.Bind(local);
            if (replaces)
                RemoveStalePeers(local);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Removes a file if it is a socket that no process uses.</summary>
    /// <returns>Why there is still a file; null if there is none.</returns>
    private static SocketException? RemoveStale(UnixEndPoint file)
    {
        var isSocket = FileCalls.IsSocket(file.Path);
        if (isSocket != true)
        {
            return isSocket is null
                ? null
                : new(
                    (int)SocketError.AddressAlreadyInUse,
                    "there is a file of that name that isn't a socket, or that this process can't read");
        }
        var error = Probe(file);
        if (error != SocketError.ConnectionRefused)
        {
            return new(
                (int)SocketError.AddressAlreadyInUse,
                error == SocketError.AccessDenied
                    ? "there is a socket that this process may not write to"
                    : "another process listens there");
        }
        try
        {
            File.Delete(file.Path);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new((int)SocketError.AccessDenied, $"the socket of a process that has ended can't be removed: {e.Message}");
        }
    }

    /// <returns><see cref="SocketError.ConnectionRefused"/> if no process uses the socket.</returns>
    private static SocketError Probe(UnixEndPoint file)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            socket.Connect(file);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
    }

    private static string FolderOf(UnixEndPoint file) => Path.GetDirectoryName(file.Path)!;

    private static SafeFileHandle? LockFolder(UnixEndPoint file) => FileCalls.LockFolder(FolderOf(file));

    /// <summary>The path of the listener that the socket of a peer sends to. Other paths don't change.</summary>
    private static string WithoutDigits(string path)
    {
        var dash = path.Length - RandomDigits - 1;
        return dash > 0 && path[dash] == '-' && path.AsSpan(dash + 1).IndexOfAnyExcept("0123456789abcdef") < 0
            ? path[..dash]
            : path;
    }
}
