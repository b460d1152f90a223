using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Unicode;

namespace ActorUdp.Sockets;

/// <summary>
/// The address of a unix datagram socket, see unix(7). Such a socket belongs to this machine, so its IP address is loopback.
/// Immutable.
/// </summary>
/// <param name="path">A path that <see cref="IsPath(string)"/> allows.</param>
internal sealed class UnixEndPoint(string path) : IPEndPoint(IPAddress.Loopback, 0)
{
    /// <summary>What an address begins with. A path follows.</summary>
    public const string Prefix = "unix:";

    /// <summary>The longest path in bytes. Linux has room for a terminating zero, too.</summary>
    public const int MaximumPath = 107;

    // The path follows the address family.
    private const int PathOffset = 2;

    /// <summary>The path of the socket's file.</summary>
    public string Path { get; } = path;

    /// <summary>Whether the file exists. It may have been removed together with its folder.</summary>
    public bool Exists => File.Exists(Path);

    public override AddressFamily AddressFamily => AddressFamily.Unix;

    /// <summary>Whether the host name of a configuration is a unix socket.</summary>
    public static bool IsUnix(string host) => host.StartsWith(Prefix, StringComparison.Ordinal);

    /// <inheritdoc cref="IsPath(ReadOnlySpan{byte})"/>
    public static bool IsPath(string path) => IsPath(Encoding.UTF8.GetBytes(path));

    /// <summary>
    /// Whether a file can have this path, and each file has only one: an absolute path without empty parts, "." and "..".
    /// </summary>
    public static bool IsPath(ReadOnlySpan<byte> path) =>
        path.Length is > 1 and <= MaximumPath
        && path[0] == '/'
        && path[^1] != '/'
        && path.IndexOf("//"u8) < 0
        && path.IndexOf("/./"u8) < 0
        && path.IndexOf("/../"u8) < 0
        && !path.EndsWith("/."u8)
        && !path.EndsWith("/.."u8)
        && !path.ContainsAnyInRange((byte)0, (byte)0x1F)
        && Utf8.IsValid(path);

    /// <summary>
    /// Whether a datagram can be answered. Its sender may have no name, a name that isn't a file (abstract), or one that means
    /// another file here.
    /// </summary>
    public static bool IsAnswerable(SocketAddress source) => source.Size > PathOffset && IsPath(PathOf(source));

    /// <summary>An address with the path of a socket that <see cref="IsAnswerable"/>.</summary>
    public static UnixEndPoint Of(SocketAddress source) => new(Encoding.UTF8.GetString(PathOf(source)));

    public override SocketAddress Serialize()
    {
        var bytes = Encoding.UTF8.GetBytes(Path);
        var address = new SocketAddress(AddressFamily.Unix, PathOffset + bytes.Length + 1);
        bytes.CopyTo(address.Buffer.Span[PathOffset..]);
        return address;
    }

    public override EndPoint Create(SocketAddress socketAddress) => Of(socketAddress);

    public override bool Equals(object? comparand) => comparand is UnixEndPoint other && other.Path == Path;

    public override int GetHashCode() => Path.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Prefix + Path;

    private static ReadOnlySpan<byte> PathOf(SocketAddress address) =>
        address.Buffer.Span[PathOffset..address.Size].TrimEnd((byte)0);
}
