namespace ActorUdp.Workbench.Bench.Records;

/// <summary>
/// An order, whatever serializer its type is made for. All types have the properties of <c>Shop.Order</c>.
/// </summary>
public interface IOrder
{
    /// <summary>See <c>OrderNumber</c>.</summary>
    long Number { get; }
}
