using System.Net.Sockets;

namespace ActorUdp.Sockets.Linux;

/// <summary>The error numbers of Linux, which are the same on all architectures that .NET supports.</summary>
internal static class SystemErrors
{
    public const int NotPermitted = 1;
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int InputOutput = 5;
    public const int NoDevice = 6;
    public const int BadDescriptor = 9;
    public const int Again = 11;
    public const int Invalid = 22;
    public const int NotImplemented = 38;
    public const int MessageSize = 90;
    public const int NotSupported = 95;

    /// <summary>Converts an error number. 0 means success.</summary>
    public static SocketError ToSocketError(int error) => error switch
    {
        0 => SocketError.Success,
        NotPermitted or 13 => SocketError.AccessDenied,
        // No unix socket has this path, or it is no datagram socket.
        NoEntry or 91 => SocketError.ConnectionRefused,
        Interrupted => SocketError.Interrupted,
        BadDescriptor => SocketError.OperationAborted,
        Again => SocketError.WouldBlock,
        12 or 105 => SocketError.NoBufferSpaceAvailable,
        14 => SocketError.Fault,
        Invalid => SocketError.InvalidArgument,
        88 => SocketError.NotSocket,
        MessageSize => SocketError.MessageSize,
        92 => SocketError.ProtocolOption,
        NotSupported => SocketError.OperationNotSupported,
        97 => SocketError.AddressFamilyNotSupported,
        99 => SocketError.AddressNotAvailable,
        100 => SocketError.NetworkDown,
        101 => SocketError.NetworkUnreachable,
        102 => SocketError.NetworkReset,
        103 => SocketError.ConnectionAborted,
        104 => SocketError.ConnectionReset,
        107 => SocketError.NotConnected,
        110 => SocketError.TimedOut,
        111 => SocketError.ConnectionRefused,
        112 => SocketError.HostDown,
        113 => SocketError.HostUnreachable,
        _ => SocketError.SocketError,
    };
}
