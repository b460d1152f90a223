using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Statistics;

/// <summary>The feature <c>statistics</c>: counts the requests and messages of a node. It only observes. Thread-safe.</summary>
internal sealed class MessageStatistics : IStatistics
{
    private readonly TrafficCounts _traffic;

    public MessageStatistics(LocalNode local)
    {
        var labels = new Labels(new(local.System.Settings.Config, local.Log));
        (Requests, _traffic) = (new(local.Core.Clock, labels), new(local.Core.Clock, labels));
    }

    public RequestCounts Requests { get; }

    public void OnSending(object message, IActorRef? sender, UdpActorRef recipient)
    {
        if (sender is MinimalActorRef && TracedSender.Remove(sender) is IRequest request)
            Requests.Begin(request, message, recipient);
    }

    public void OnSerialized(in Outgoing message, int size) => _traffic.Add(message, size);

    public MessageReport Read() => Requests.AddTo(_traffic.Read());
}
