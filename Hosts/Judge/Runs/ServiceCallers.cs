using Akka.Persistence;

namespace ActorUdp.Judge.Runs;

/// <summary>The callers of the <see cref="Service"/> on one node. The circumstances of the cell say how they behave.</summary>
/// <param name="cell">The cell.</param>
/// <param name="node">Their node.</param>
/// <param name="gateway">Where all requests go; null: to the node's own region and proxy.</param>
internal sealed class ServiceCallers(Cell cell, Node node, ICanTell? gateway = null)
{
    public const string GatewayName = "gateway";

    private const int DocumentSize = 100_000;
    private const int OpenRequests = 4;
    private const int QuietInterval = 500;
    private const int Repetitions = 2;

    private readonly string _name = ((ExtendedActorSystem)node.System).Provider.DefaultAddress.Host;

    private static Recorder Recorder => Jobs.Recorder;

    private bool IsOnFront => _name == RunningCluster.FrontName;

    /// <summary>Call it in the node's process.</summary>
    public void Begin()
    {
        if (IsOnFront && cell.Has(Circumstance.Gateway))
            node.System.ActorOf(Props.Create<Gateway>(node), GatewayName);

        var outbox = IsOnFront && cell.Has(Circumstance.Redelivery)
            ? node.System.ActorOf(Props.Create<Outbox>(this, node))
            : null;
        node.Every(IntervalOf(Service.Entities), _ =>
        {
            for (var shard = 0; shard < Node.Shards; shard++)
                Request($"item{shard}");
        });
        node.Every(IntervalOf(Service.Singleton), _ =>
        {
            if (outbox is null)
                Request(Service.Singleton);
            else
                outbox.Tell(Outbox.Next);
        });

        if (IsOnFront && cell.Has(Circumstance.OpenRequests))
        {
            for (var caller = 0; caller < OpenRequests * Node.Shards; caller++)
                RequestForEver($"stream{caller % Node.Shards}");
        }
    }

    /// <summary>The milliseconds between two requests of this node to one actor. All nodes together make the load.</summary>
    private int IntervalOf(string key)
    {
        var nodes = 1 + ((Circumstance[])[Circumstance.TwoFronts, Circumstance.Gateway]).Count(cell.Has);
        return nodes * (cell.Has(Circumstance.Busy) ? Service.JobTimeOf(key) * 3 / 2 : QuietInterval);
    }

    private void Request(string key, int repetition = 0) => Ask(key, isAnswered =>
    {
        var repeats = cell.Has(Circumstance.Retries) && repetition < Repetitions;
        if (!isAnswered && repeats)
            Request(key, repetition + 1);
    });

    private void RequestForEver(string key) => Ask(key, _ => RequestForEver(key));

    private void Ask(string key, Action<bool> ended)
    {
        if (Recorder.IsOpen)
        {
            Recorder.Callers.Ask(
                $"service {key}, called by {_name}", gateway ?? Service.EntranceOf(node, key), NewJob(key), ended);
        }
    }

    private Job NewJob(string key, bool isRedelivered = false)
    {
        var job = Recorder.Open(key, _name, isRedelivered);
        var isLarge = key == Service.Singleton && cell.Has(Circumstance.Documents);
        return isLarge ? job with { Document = new byte[DocumentSize] } : job;
    }

    /// <summary>It can't see when its callers give up.</summary>
    private sealed class Gateway : ReceiveActor
    {
        public Gateway(Node node) => Receive<Job>(job => Service.EntranceOf(node, job.Key).Forward(job));
    }

    private sealed class Outbox : AtLeastOnceDeliveryReceiveActor
    {
        public const string Next = "next";

        private const string Recipient = "service with redelivery";

        private readonly Dictionary<int, (long Delivery, TimeSpan SentAt)> _unconfirmed = [];

        public Outbox(ServiceCallers callers, Node node)
        {
            Command<string>(_ => Deliver(node[Service.Singleton].Path, delivery =>
            {
                var job = callers.NewJob(Service.Singleton, isRedelivered: true);
                _unconfirmed[job.Number] = (delivery, Recorder.Callers.OnSent(Recipient));
                return job;
            }));
            Command<Job>(answer =>
            {
                if (!_unconfirmed.Remove(answer.Number, out var request))
                    return;
                ConfirmDelivery(request.Delivery);
                Recorder.Callers.OnAnswered(Recipient, request.SentAt);
            });
            Command<UnconfirmedWarning>(_ => { });
        }

        public override string PersistenceId => "service-outbox";
    }
}
