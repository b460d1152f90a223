namespace ActorUdp.Security;

/// <summary>What a load has found.</summary>
/// <param name="Value">The value to use.</param>
/// <param name="Warning">What should be corrected nevertheless; null if nothing.</param>
internal readonly record struct Loaded<T>(T Value, string? Warning = null)
{
    /// <summary>Set if the warning says why the value isn't what the files say.</summary>
    public KeyProblem? Problem { get; init; }
}

/// <summary>Why a node doesn't use its key files as they are. After a restart, it would have to.</summary>
internal enum KeyProblem
{
    /// <summary>A file can't be read, or its content is invalid or refused.</summary>
    Unusable,

    /// <summary>A rotation has skipped a step, and other nodes still need the old key.</summary>
    SkippedStep,
}

/// <summary>
/// A value from files that is loaded again while the node runs. If that fails, the previous value stays in use. Each problem is
/// logged once. Thread-safe.
/// </summary>
/// <typeparam name="T">
/// The value. Its text describes it in the log, and it is equal to another one with the same content.
/// </typeparam>
internal sealed class Reloaded<T>
    where T : class
{
    private readonly Lock _lock = new();
    private readonly Func<Loaded<T>> _load;
    private readonly ILoggingAdapter _log;
    private volatile T _current;
    private volatile Tuple<KeyProblem, string>? _problem;

    /// <summary>Loads the value for the first time.</summary>
    /// <param name="load">
    /// Loads the value, or throws a <see cref="ConfigurationException"/> that says why it can't be used.
    /// </param>
    /// <param name="log">Receives changes and problems.</param>
    /// <exception cref="ConfigurationException">There is no usable value.</exception>
    public Reloaded(Func<Loaded<T>> load, ILoggingAdapter log)
    {
        _load = load;
        _log = log;
        var loaded = load();
        _current = loaded.Value;
        Warn(loaded.Warning, loaded.Problem);
    }

    /// <summary>The value in use.</summary>
    public T Current => _current;

    /// <summary>What is wrong at present; null if nothing.</summary>
    public string? Warning { get; private set; }

    /// <summary>Why the value in use isn't what the files say; null if it is.</summary>
    public (KeyProblem Kind, string Text)? Problem => _problem?.ToValueTuple();

    /// <summary>Loads the value again. Returns at once if another thread is doing it.</summary>
    public void Refresh()
    {
        if (!_lock.TryEnter())
            return;
        try
        {
            var loaded = _load();
            var next = loaded.Value;
            if (!next.Equals(_current))
            {
                _current = next;
                _log.Info("TLS now uses {Certificate}", next);
            }
            Warn(loaded.Warning, loaded.Problem);
        }
        catch (Exception e)
        {
            // This library's own checks throw ConfigurationException, with the application's exception inside if there is one.
            var cause = e is ConfigurationException ? e.InnerException : e;
            Warn($"{e.Message}. TLS still uses {_current}", KeyProblem.Unusable, cause);
        }
        finally
        {
            _lock.Exit();
        }
    }

    private void Warn(string? warning, KeyProblem? problem, Exception? cause = null)
    {
        if (warning is not null && warning != Warning)
            _log.Warning(cause, "{Problem}", warning);
        Warning = warning;
        _problem = problem is { } kind ? new(kind, warning!) : null;
    }
}
