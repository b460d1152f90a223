namespace ActorUdp.TestKit;

/// <summary>
/// A column of a <see cref="FaultComparison"/> has failed without any fault, so its figures would mean nothing. The message says
/// what has failed, and what has happened before.
/// </summary>
public sealed class BrokenSetUpException : Exception
{
    internal BrokenSetUpException(string column, string message, Exception cause)
        : base(message, cause) => Column = column;

    /// <summary>The name of the column.</summary>
    public string Column { get; }
}
