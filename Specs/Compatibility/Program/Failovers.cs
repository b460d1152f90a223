using System.Diagnostics.Metrics;
using ActorUdp.Remote;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace ActorUdp.Compatibility;

/// <summary>What a node with <c>fast-failover</c> reports about the first crash of another member.</summary>
internal sealed class Failovers : IDisposable
{
    private const string Metric = "actorudp.failover.duration";

    private readonly TaskCompletionSource<MemberEnded> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<FailoverCompleted> _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string[]> _attributes = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MeterListener _meters = new();

    public Failovers(ActorSystem system)
    {
        var subscriber = system.ActorOf(Props.Create(() => new Subscriber(this)));
        system.EventStream.Subscribe<MemberEnded>(subscriber);
        system.EventStream.Subscribe<FailoverCompleted>(subscriber);
        var port = $":{Cluster.Get(system).SelfAddress.Port}";
        _meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument is { Meter.Name: "ActorUdp", Name: Metric })
                listener.EnableMeasurementEvents(instrument);
        };
        _meters.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            // Other nodes of this process have the same instrument.
            var all = tags.ToArray().ToDictionary();
            if ($"{all.GetValueOrDefault("actorudp.node.address")}".EndsWith(port, StringComparison.Ordinal))
                _attributes.TrySetResult([.. all.Keys, $"proof {all.GetValueOrDefault("actorudp.failover.proof")}"]);
        });
        _meters.Start();
    }

    /// <summary>Waits for the events and the measurement.</summary>
    /// <returns>The attributes of the measurement.</returns>
    public async Task<string[]> WaitAsync(string crashed)
    {
        var ended = await _ended.Task.Arrives("MemberEnded");
        Expect.That(
            $"{ended.Member.Address}" == crashed && ended is { Proof: EndProof.PortsClosed, Votes: 2, Members: 3 },
            $"the event for the crash of {crashed} was {ended}");
        var completed = await _completed.Task.Arrives("FailoverCompleted");
        Expect.That(completed.Member == ended.Member && completed.Proof == ended.Proof, $"{completed} followed {ended}");
        return await _attributes.Task.Arrives($"a measurement of {Metric}");
    }

    public void Dispose() => _meters.Dispose();

    private sealed class Subscriber : ReceiveActor
    {
        public Subscriber(Failovers failovers)
        {
            Receive<MemberEnded>(ended => failovers._ended.TrySetResult(ended));
            Receive<FailoverCompleted>(completed => failovers._completed.TrySetResult(completed));
        }
    }
}
