namespace ActorUdp.Judge.Applications;

/// <summary>An entity without persistence or children has 60 s of work in its mailbox.</summary>
internal sealed class Transcoder : Application
{
    public override void SetUp(Node node) => node.StartEntities("videos", Props.Create<Video>());

    public override void Load(Node front) => front.EveryEntity(300, key => front.Tell("videos", key));

    public override void Peak(Node front, string key) => front.Tell("videos", key, count: 300);

    private sealed class Video : ReceiveActor
    {
        public Video() => ReceiveAsync<Job>(async scene =>
        {
            await Task.Delay(200);
            Jobs.Do(scene);
        });
    }
}
