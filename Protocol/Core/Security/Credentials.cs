namespace ActorUdp.Protocol;

/// <summary>What a handshake has proved about the other end. Thread-safe.</summary>
internal class Credentials
{
    private volatile bool _isRevoked;

    /// <summary>Whether the proof no longer counts. The keys of that handshake then carry no messages.</summary>
    public bool IsRevoked => _isRevoked;

    public void Revoke() => _isRevoked = true;
}
