using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using Orleans.Concurrency;
using Shop;

namespace ActorUdp.OrleansBench;

/// <summary>Returns orders and texts.</summary>
public interface IOrderGrain : IGrainWithIntegerKey
{
    ValueTask<Order> ReturnAsync(Order order);

    ValueTask<string> ReturnAsync(string text);

    ValueTask<Query> ReturnAsync(Query query);

    ValueTask<Catalog> ListAsync(Query query);

    /// <summary>Receives a message of a <see cref="Timetable"/>. As with Akka's <c>Tell</c>, there is no answer.</summary>
    [OneWay]
    ValueTask TellAsync(Order order);
}

/// <inheritdoc cref="IOrderGrain"/>
public sealed class OrderGrain : Grain, IOrderGrain
{
    private long _received;

    public ValueTask<Order> ReturnAsync(Order order)
    {
        OrderNumber.Sample(order, _received++);
        return ValueTask.FromResult(order);
    }

    public ValueTask<string> ReturnAsync(string text) => ValueTask.FromResult(text);

    public ValueTask<Query> ReturnAsync(Query query) => ValueTask.FromResult(query);

    public ValueTask<Catalog> ListAsync(Query query) => ValueTask.FromResult(Catalog.Instance);

    public ValueTask TellAsync(Order order)
    {
        Timetable.Arrive();
        return ValueTask.CompletedTask;
    }
}
