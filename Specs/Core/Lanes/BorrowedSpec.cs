using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Specs.Core.Lanes;

/// <summary>A log references borrowed memory only until it is acknowledged or dropped.</summary>
public class BorrowedSpec
{
    private const int Length = 100_000;

    private readonly ByteLog _log = new(1 << 20, 0.75);

    [Fact]
    public void Borrowed_bytes_count_towards_the_capacity()
    {
        for (var i = 0; i < 11; i++)
            Assert.Equal(SendResult.Accepted, Borrow(new byte[Length]));
        Assert.Equal(SendResult.BackPressured, Borrow(new byte[Length]));
        Assert.Equal(11 * (Length + 4 + 2), _log.QueuedBytes);
    }

    [Fact]
    public void Borrowed_memory_is_referenced_until_it_is_acknowledged()
    {
        var memory = BorrowNew();
        Copy(10);
        _log.Free(50_000);
        Assert.True(IsReferenced(memory));
        _log.Free(_log.ReadableEnd);
        Assert.False(IsReferenced(memory));
    }

    [Fact]
    public void An_empty_log_references_no_borrowed_memory()
    {
        var memory = BorrowNew();
        _log.Free(_log.ReadableEnd);
        Assert.False(IsReferenced(memory));
        GC.KeepAlive(_log);
    }

    [Fact]
    public void Dropping_releases_borrowed_memory()
    {
        var first = BorrowNew();
        var second = BorrowNew();
        Assert.Equal(new(2, 2 * (Length + 2), 0, 0), _log.DropAll());
        Assert.False(IsReferenced(first));
        Assert.False(IsReferenced(second));
    }

    [Fact]
    public void Segments_of_borrowed_messages_are_reused()
    {
        for (var i = 0; i < 100; i++)
        {
            var read = new byte[Length + 6];
            BorrowNew();
            _log.Read(_log.ReadableEnd - read.Length, read);
            Assert.Equal(7, read[^1]);
            Copy(20_000);
            _log.Read(_log.ReadableEnd - 20_000, read.AsSpan(0, 20_000));
            Assert.Equal(9, read[19_999]);
            _log.Free(_log.ReadableEnd);
        }
    }

    private static bool IsReferenced(WeakReference memory)
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        return memory.IsAlive;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference BorrowNew()
    {
        var memory = new byte[Length];
        memory[^1] = 7;
        Assert.Equal(SendResult.Accepted, Borrow(memory));
        return new WeakReference(memory);
    }

    private SendResult Borrow(byte[] memory) => _log.Append([1, 2], default, memory, 0, out _);

    private void Copy(int length)
    {
        var message = new byte[length];
        message[^1] = 9;
        Assert.Equal(SendResult.Accepted, _log.Append(message, default, default, 0, out _));
    }
}
