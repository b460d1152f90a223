namespace ActorUdp.TestKit;

/// <summary>A UDP datagram on its way to another node, as a firewall or driver sees it.</summary>
/// <param name="From">The name of the node that sends it.</param>
/// <param name="FromPort">Its source port.</param>
/// <param name="To">The name of the node that it is for.</param>
/// <param name="ToPort">Its destination port.</param>
/// <param name="Size">Its size in bytes, without the headers of UDP and IP.</param>
/// <param name="Position">Its place in its batch, from 0. A batch is what Linux would get with one system call.</param>
/// <param name="BatchLength">The number of datagrams in its batch; 1 for a single datagram.</param>
public readonly record struct SentDatagram(
    string From, int FromPort, string To, int ToPort, int Size, int Position, int BatchLength);
