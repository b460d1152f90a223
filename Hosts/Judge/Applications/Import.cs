namespace ActorUdp.Judge.Applications;

/// <summary>An import gives one persistent entity 40 s of rows to store.</summary>
internal sealed class Import : Application
{
    public override int WriteTime => 100;

    public override void SetUp(Node node) => node.StartEntities("catalog", Props.Create<Catalog>());

    public override void Load(Node front) => front.EveryEntity(152, key => front.Tell("catalog", key));

    public override void Peak(Node front, string key) => front.Tell("catalog", key, count: 400);

    private sealed class Catalog : PersistentEntity
    {
        public Catalog() => Command<Job>(row => Persist(row, Jobs.Do));
    }
}
