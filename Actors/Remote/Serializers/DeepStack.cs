using System.Runtime.ExceptionServices;
using Akka.Serialization;

namespace ActorUdp.Remote.Serializers;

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
    private readonly ExtendedActorSystem _system;
    private readonly Thread _thread;
    private Func<object?>? _work;
    private object? _result;
    private ExceptionDispatchInfo? _failure;

    public DeepStack(ExtendedActorSystem system)
    {
        var context = Context;
        var outgoing = AkkaJsonSerializer.Outgoing;
        _system = system;
        _thread = new(() => Serve(context, outgoing), Size) { IsBackground = true, Name = "actor-udp deep" };
        _thread.Start();
    }

    /// <summary>What higher layers know about the message that this thread reads. The other thread gets it, too.</summary>
    [field: ThreadStatic]
    public static object? Context { get; set; }

    /// <summary>Runs one piece of work on a new thread.</summary>
    public static object? Run(ExtendedActorSystem system, Func<object?> work)
    {
        using var stack = new DeepStack(system);
        return stack.Run(work);
    }

    /// <summary>Returns the result of the work, or throws its exception.</summary>
    public object? Run(Func<object?> work)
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

    private void Serve(object? context, object? outgoing)
    {
        Context = context;
        AkkaJsonSerializer.Outgoing = outgoing;
        for (_begun.Wait(); _work is { } work; _begun.Wait())
        {
            try
            {
                _result = Serialization.WithTransport(_system, work);
            }
            catch (Exception e)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
            }
            _ended.Release();
        }
    }
}
