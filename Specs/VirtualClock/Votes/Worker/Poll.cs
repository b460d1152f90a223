using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Votes;

public sealed record Vote(string Poll, int Voter);

/// <summary>Stores one vote of each voter.</summary>
public sealed class Poll : ReceivePersistentActor
{
    public Poll(string name)
    {
        PersistenceId = $"poll-{name}";
        HashSet<int> voters = [];
        Recover<Vote>(vote => { voters.Add(vote.Voter); });
        Command<Vote>(vote =>
        {
            if (voters.Add(vote.Voter))
                Persist(new Tagged(vote, ["vote"]), _ => Sender.Tell(vote));
            else
                Sender.Tell(vote);
        });
    }

    public static IMessageExtractor Extractor { get; } = HashCodeMessageExtractor.Create(10, message => (message as Vote)?.Poll);

    public override string PersistenceId { get; }
}
