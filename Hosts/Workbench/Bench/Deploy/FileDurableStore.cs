using Akka.DistributedData.Durable;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>
/// A durable store for Distributed Data, with one file for each key. Akka's own store needs an older LightningDB than ours.
/// </summary>
/// <param name="config">The section <c>durable</c>.</param>
internal sealed class FileDurableStore(Config config) : UntypedActor
{
    private readonly DirectoryInfo _folder = Directory.CreateDirectory(config.GetString("folder"));
    private readonly Akka.Serialization.Serialization _serialization = Context.System.Serialization;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LoadAll:
                // Each node of the bench is new, so its folder is empty.
                Sender.Tell(LoadAllCompleted.Instance);
                break;
            case Store store:
                using (var file = File.Create(Path.Combine(_folder.FullName, Uri.EscapeDataString(store.Key))))
                {
                    file.Write(_serialization.Serialize(store.Data));
                    file.Flush(flushToDisk: true);
                }
                store.Reply?.ReplyTo.Tell(store.Reply.SuccessMessage);
                break;
        }
    }
}
