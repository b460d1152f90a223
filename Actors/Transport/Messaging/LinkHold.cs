using ActorUdp.Endpoints;

namespace ActorUdp.Messaging;

/// <summary>
/// Keeps the link to a peer although that doesn't answer, until this object is disposed. A peer that nobody holds any more is
/// forgotten as soon as it doesn't answer, and no message waits for it. Thread-safe.
/// </summary>
internal sealed class LinkHold : IDisposable
{
    private readonly Lock _lock = new();
    private OutboundLink? _link;
    private bool _isDisposed;

    /// <summary>Holds this link instead of the earlier one, which is removed.</summary>
    public void MoveTo(OutboundLink link)
    {
        lock (_lock)
        {
            if (_isDisposed || _link == link)
                return;
            _link = link;
            link.CountHold(1);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _link?.CountHold(-1);
            _link = null;
        }
    }
}
