using System.Runtime.ExceptionServices;

namespace ActorUdp.Json;

/// <summary>
/// A thread with a large stack, for the recursion of a library through one deep message. The caller waits meanwhile. Owned by
/// one thread.
/// </summary>
/// <remarks>
/// A failure needs more stack than the recursion itself. .NET runs a <c>catch</c> block on top of the frames that have thrown, so
/// each level that throws again adds several KiB. Hyperion, Newtonsoft and Akka's envelopes all do that.
/// </remarks>
internal sealed class DeepStack : IDisposable
{
    // Only the pages that a message reaches take memory.
    private const int Size = 256 << 20;

    private readonly SemaphoreSlim _begun = new(0);
    private readonly SemaphoreSlim _ended = new(0);
    private readonly Thread _thread;
    private Func<object?>? _work;
    private object? _result;
    private ExceptionDispatchInfo? _failure;

    public DeepStack()
    {
        var context = Context;
        var isForNode = SizeLimit.IsForNode;
        _thread = new(() => Serve(context, isForNode), Size) { IsBackground = true, Name = "actor-udp deep" };
        _thread.Start();
    }

    /// <summary>What higher layers know about the message that this thread reads. The other thread gets it, too.</summary>
    [field: ThreadStatic]
    public static object? Context { get; set; }

    /// <summary>Runs one piece of work on a new thread.</summary>
    public static object? Run(Func<object?> work)
    {
        using var stack = new DeepStack();
        return stack.Continue(work);
    }

    /// <summary>Returns the result of the work, or throws its exception.</summary>
    public object? Continue(Func<object?> work)
    {
        _work = work;
        _failure = null;
        _begun.Release();
        _ended.Wait();
        _failure?.Throw();
        return _result;
    }

    public void Dispose()
    {
        _work = null;
        _begun.Release();
        _thread.Join();
        _begun.Dispose();
        _ended.Dispose();
    }

    private void Serve(object? context, bool isForNode)
    {
        Context = context;
        SizeLimit.IsForNode = isForNode;
        for (_begun.Wait(); _work is { } work; _begun.Wait())
        {
            try
            {
                _result = work();
            }
            catch (Exception e)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
            }
            _ended.Release();
        }
    }
}
