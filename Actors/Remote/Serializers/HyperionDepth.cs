using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Surrounds Hyperion's code for each object, which calls itself without a limit. It counts the levels, and continues on a
/// <see cref="DeepStack"/> when there are many. Thread-safe.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="maximumSize"><c>actor-udp.maximum-message-size</c>.</param>
internal sealed class HyperionDepth(ExtendedActorSystem system, int maximumSize) : IHyperionGuard
{
    // More than fit into a frame of DotNetty, at 3 bytes for each.
    private const int MaximumDepth = 50_000;

    // So many levels fit into the stack of any thread.
    private const int Shallow = 256;

    // Hyperion wraps an exception at each level, and repeats its text. After so many levels, the wrappers are removed.
    private const int MaximumWrappers = 16;

    [ThreadStatic]
    private static int _depth;

    // It serves all deep parts of a message.
    [ThreadStatic]
    private static DeepStack? _stack;

    public object? Read(Func<Stream, object, object?> reader, Stream stream, object session) =>
        Enter(new Reading(reader, stream, session));

    public void Write(Action<Stream, object, object> writer, Stream stream, object value, object session)
    {
        if (SizeLimit.IsForNode && SizeLimit.IsReached(stream, maximumSize))
            throw SizeLimit.TooLarge(maximumSize);
        if (value is nuint and not 0 && SizeLimit.IsForNode)
            throw new NotSupportedException("Hyperion would turn a nuint into 0, and so damage a BigInteger above 31 bits.");
        if (_depth == 0 && SizeLimit.IsForNode)
            HyperionLevels.CompareObjects(session, new SameObjects());
        Enter(new Writing(writer, stream, value, session));
    }

    private static bool RemovesWrappers(int depth, Exception failure) =>
        depth % MaximumWrappers == 0 || (depth == 1 && failure.GetBaseException() is MessageLimitException);

    private object? Enter<TStep>(TStep step)
        where TStep : struct, IStep
    {
        var depth = ++_depth;
        Exception failure;
        try
        {
            if (depth < Shallow)
                return step.Run();
            if (depth == Shallow)
                return ContinueOnDeepStack(step);
            if (depth > MaximumDepth)
                throw new MessageLimitException(MaximumDepth, "levels, the limit for Hyperion");
            RuntimeHelpers.EnsureSufficientExecutionStack();
            return step.Run();
        }
        catch (Exception e) when (RemovesWrappers(depth, e))
        {
            failure = e.GetBaseException();
        }
        finally
        {
            _depth = depth - 1;
            if (depth == 1 && _stack is { } stack)
            {
                _stack = null;
                stack.Dispose();
            }
        }

        // Behind the catch block, so that the stack is unwound first.
        throw failure;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private object? ContinueOnDeepStack(IStep step) => (_stack ??= new()).Continue(() =>
    {
        _depth = Shallow;
        return Serialization.WithTransport(system, step.Run);
    });

    private interface IStep
    {
        object? Run();
    }

    /// <summary>
    /// Hyperion writes equal objects once. The hash code of a record would follow a whole chain, or a cycle without an end. So
    /// only flat objects are compared by their values.
    /// </summary>
    /// <remarks>Each message has its own. Hyperion asks twice for each new object, and most objects have one type.</remarks>
    private sealed class SameObjects : IEqualityComparer<object>
    {
        private static readonly ConcurrentDictionary<Type, bool> _flatTypes = new();

        private (Type? Type, bool IsFlat) _lastType;
        private (object? Object, int HashCode) _lastObject;

        public new bool Equals(object? x, object? y)
        {
            if (ReferenceEquals(x, y))
                return true;
            if (x is null || x.GetType() != y?.GetType())
                return false;
            return IsFlat(x) && x.Equals(y);
        }

        public int GetHashCode(object obj)
        {
            // Hyperion looks for each text, although it never remembers one.
            if (obj is string)
                return 0;
            if (!ReferenceEquals(obj, _lastObject.Object))
                _lastObject = (obj, IsFlat(obj) ? obj.GetHashCode() : RuntimeHelpers.GetHashCode(obj));
            return _lastObject.HashCode;
        }

        private bool IsFlat(object value)
        {
            var type = value.GetType();
            if (!ReferenceEquals(type, _lastType.Type))
                _lastType = (type, _flatTypes.GetOrAdd(type, TrivialCode.HasTrivialEquality));
            return _lastType.IsFlat;
        }
    }

    private readonly struct Reading(Func<Stream, object, object?> reader, Stream stream, object session) : IStep
    {
        public object? Run() => reader(stream, session);
    }

    private readonly struct Writing(Action<Stream, object, object> writer, Stream stream, object value, object session) : IStep
    {
        public object? Run()
        {
            writer(stream, value, session);
            return null;
        }
    }
}
