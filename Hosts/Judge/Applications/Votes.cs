using Akka.Cluster;
using Akka.DistributedData;

namespace ActorUdp.Judge.Applications;

/// <summary>Entities count each vote with Distributed Data, and answer when a majority has it.</summary>
internal sealed class Votes : Application
{
    public override void SetUp(Node node) =>
        node.StartEntities("polls", Props.Create<Poll>(DistributedData.Get(node.System).Replicator));

    public override void Work(Node front) => front.Every(400, turn => front.Ask("polls", Node.Key(turn)));

    private sealed record Vote(Job Job, IActorRef Voter);

    private sealed class Poll : ReceiveActor
    {
        public Poll(IActorRef replicator)
        {
            var cluster = Cluster.Get(Context.System);
            var majority = new WriteMajority(TimeSpan.FromSeconds(3));
            Receive<Job>(job =>
            {
                Jobs.Begin(job);
                var vote = new Vote(job, Sender);
                replicator.Tell(
                    Dsl.Update(new GCounterKey(job.Key), GCounter.Empty, majority, vote, votes => votes.Increment(cluster)));
            });
            Receive<UpdateSuccess>(success =>
            {
                var vote = (Vote)success.Request;
                Jobs.Finish(vote.Job);
                vote.Voter.Tell(vote.Job);
            });
        }
    }
}
