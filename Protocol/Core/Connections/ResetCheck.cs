namespace ActorUdp.Protocol;

/// <summary>
/// Decides when a connection over a flow believes a Reset. A NAT may have given the flow's port to another process, and all
/// processes that claim one address compute the same token. So the peer must first answer a Hello, and then the Reset must come
/// again.
/// </summary>
internal struct ResetCheck
{
    private bool _hasReset;
    private bool _hasAnswered;

    /// <summary>A Reset with the right token has arrived. Returns whether it is the peer's.</summary>
    /// <param name="isFromPeer">Whether it came from the address to which the connection sends.</param>
    public bool OnReset(bool isFromPeer)
    {
        _hasReset = true;
        return _hasAnswered && isFromPeer;
    }

    /// <summary>The peer has answered a Hello.</summary>
    public void OnVerified() => _hasAnswered = _hasReset;
}
