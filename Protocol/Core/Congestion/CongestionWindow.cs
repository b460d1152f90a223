namespace ActorUdp.Protocol;

/// <summary>What the controllers and the pacer share.</summary>
internal static class CongestionWindow
{
    /// <summary>The initial window in datagrams (RFC 9002 section 7.2).</summary>
    public const int InitialDatagrams = 10;

    /// <summary>
    /// So many datagrams show a loss without a timeout (RFC 9002 section 6.1.1). Only loss makes a window smaller.
    /// </summary>
    public const int LeastDatagrams = 4;
}
