using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol;

/// <summary>
/// The right to use the state of one endpoint actor. The actor holds it during each turn, on whichever thread that runs. State
/// that belongs to the actor calls <see cref="Check"/>, so that a call from anywhere else fails at once. Thread-safe.
/// </summary>
internal sealed class Owner
{
    [ThreadStatic]
    private static Owner? _current;

    private int _isHeld;

    /// <summary>Takes the right for the calling thread, until the result is disposed.</summary>
    /// <exception cref="InvalidOperationException">Another turn holds it.</exception>
    public Scope Enter()
    {
        var outer = _current;
        if (outer != this && Interlocked.Exchange(ref _isHeld, 1) != 0)
            throw new InvalidOperationException("Two turns use the state of one endpoint actor at the same time.");
        _current = this;
        return new(this, outer);
    }

    /// <exception cref="InvalidOperationException">The calling thread doesn't hold the right.</exception>
    public void Check([CallerMemberName] string member = "")
    {
        if (_current != this)
            Fail(member);
    }

    /// <summary>Returns state after a <see cref="Check"/>.</summary>
    public T Checked<T>(T state, [CallerMemberName] string member = "")
    {
        Check(member);
        return state;
    }

    private static void Fail(string member) => throw new InvalidOperationException(
        $"{member} belongs to an endpoint actor, but was used outside of its turn. Post an input, or read a snapshot.");

    public readonly ref struct Scope(Owner owner, Owner? outer)
    {
        public void Dispose()
        {
            _current = outer;
            if (outer != owner)
                Volatile.Write(ref owner._isHeld, 0);
        }
    }
}
