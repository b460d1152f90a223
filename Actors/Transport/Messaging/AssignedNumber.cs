namespace ActorUdp.Messaging;

/// <summary>An entry of a <see cref="NumberTable"/>. Thread-safe.</summary>
/// <param name="tableKey">The key of its table. Actor references keep entries, and must not keep the table alive.</param>
/// <param name="number">The number, from 1.</param>
internal sealed class AssignedNumber(long tableKey, int number)
{
    private volatile bool _isAnnounced;
    private volatile bool _isRetired;
    private bool _isUsed = true;
    private bool _hasSurvived;
    private bool _wasMissed;

    public long TableKey => tableKey;

    public int Number => number;

    /// <summary>
    /// Whether a message that assigns the number is in the channel's queue. The receiver reads it before all later messages, so
    /// these may use the number. Until then, each message assigns the same number again, which is harmless.
    /// </summary>
    public bool IsAnnounced => _isAnnounced;

    /// <summary>Whether another part may get the number.</summary>
    public bool IsRetired => _isRetired;

    /// <summary>Whether it was used both before and after the last sweep.</summary>
    public bool IsProven => _hasSurvived && _isUsed;

    public void OnAnnounced() => _isAnnounced = true;

    /// <summary>Notes a use.</summary>
    /// <returns>False if this isn't a current number of the table.</returns>
    public bool TryUse(NumberTable table)
    {
        if (tableKey != table.Key || _isRetired)
            return false;

        // Many cores read this object, so it is seldom written.
        if (!_isUsed)
            _isUsed = true;
        return true;
    }

    /// <summary>Whether a table has retired this number. Only the first call says so.</summary>
    public bool IsMissedIn(NumberTable table)
    {
        if (tableKey != table.Key || !_isRetired || _wasMissed)
            return false;
        _wasMissed = true;
        return true;
    }

    /// <summary>Retires the number unless it was used since the last call. The table's lock is held.</summary>
    public bool SurvivesSweep()
    {
        _hasSurvived = _isUsed;
        _isRetired = !_hasSurvived;
        _isUsed = false;
        return _hasSurvived;
    }
}
