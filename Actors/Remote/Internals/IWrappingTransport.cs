using Akka.Remote.Transport;

namespace ActorUdp.Remote.Internals;

/// <summary>A transport of ActorUdp that stands above Akka's.</summary>
internal interface IWrappingTransport
{
    Transport Inner { get; }
}
