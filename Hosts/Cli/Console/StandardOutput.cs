using System.Runtime.InteropServices;

namespace ActorUdp.Cli.Console;

/// <summary>
/// Writes bytes to stdout. .NET's console stream ignores that a pipe is closed, but lines that nobody has received must not be
/// confirmed. A file stream would keep its own offset, which is wrong if other programs write to the same redirected output.
/// </summary>
internal static class StandardOutput
{
    public static Stream Open() => new RawStream(null);

    /// <summary>
    /// Reports that the reader of stdout has closed the pipe. Otherwise, <c>actorudp ping … | head</c> would never end.
    /// </summary>
    /// <param name="gone">Called for each write that fails. The data of that write is lost.</param>
    public static void Watch(Action gone)
    {
        if (!System.Console.IsOutputRedirected)
            return;
        var encoding = OperatingSystem.IsWindows() ? System.Console.Out.Encoding : null;
        System.Console.SetOut(new StreamWriter(new RawStream(gone), encoding) { AutoFlush = true });
    }

    private sealed class RawStream(Action? gone) : Stream
    {
        private const int Descriptor = 1;
        private const int WindowsHandle = -11;
        private const int Interrupted = 4;
        private const int AgainLinux = 11;
        private const int AgainBsd = 35;

        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (!buffer.IsEmpty)
            {
                ref readonly var first = ref MemoryMarshal.GetReference(buffer);
                var written = !OperatingSystem.IsWindows() ? Write(Descriptor, in first, buffer.Length)
                    : WriteFile(GetStdHandle(WindowsHandle), in first, buffer.Length, out var count, overlapped: 0) ? count
                    : -1;
                if (written >= 0)
                {
                    buffer = buffer[(int)written..];
                    continue;
                }
                var error = Marshal.GetLastPInvokeError();
                if (!OperatingSystem.IsWindows() && error == (OperatingSystem.IsLinux() ? AgainLinux : AgainBsd))
                {
                    Thread.Sleep(1); // Another program has made the descriptor non-blocking, and its reader is slow.
                }
                else if (OperatingSystem.IsWindows() || error != Interrupted)
                {
                    (gone ?? throw new IOException(Marshal.GetPInvokeErrorMessage(error), error)).Invoke();
                    return;
                }
            }
        }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        [DllImport("libc", EntryPoint = "write", SetLastError = true)]
        [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
        private static extern nint Write(int descriptor, in byte first, nint count);

        [DllImport("kernel32", SetLastError = true)]
        [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
        private static extern bool WriteFile(nint file, in byte first, int count, out int written, nint overlapped);

        [DllImport("kernel32")]
        [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
        private static extern nint GetStdHandle(int number);
    }
}
