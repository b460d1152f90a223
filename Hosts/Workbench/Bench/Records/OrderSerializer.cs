using Akka.Serialization;
using Shop;

namespace ActorUdp.Workbench.Bench.Records;

/// <summary>A serializer as an application would write it for its <see cref="Order"/>. Thread-safe.</summary>
internal sealed class OrderSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 4711;

    public override string Manifest(object o) => "order";

    public override byte[] ToBinary(object obj)
    {
        var order = (Order)obj;
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(order.Number);
        writer.Write(order.Customer);
        writer.Write(order.City);
        writer.Write(order.Note);
        writer.Write(order.Total);
        writer.Write(order.Placed.ToBinary());
        writer.Write(order.Lines.Count);
        foreach (var line in order.Lines)
        {
            writer.Write(line.Item);
            writer.Write(line.Count);
        }
        return stream.ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var order = new Order(
            reader.ReadInt64(), reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadDouble(),
            DateTime.FromBinary(reader.ReadInt64()), []);
        for (var left = reader.ReadInt32(); left > 0; left--)
            order.Lines.Add(new(reader.ReadString(), reader.ReadInt32()));
        return order;
    }
}
