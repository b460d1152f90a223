using Akka.Actor;

namespace ActorUdp.Samples.Shop;

/// <summary>A request to place an order.</summary>
/// <param name="Customer">The id of the customer.</param>
/// <param name="Number">The customer's number for the order.</param>
public sealed record PlaceOrder(string Customer, int Number);

/// <summary>The order is stored.</summary>
/// <param name="Number">The number of the order.</param>
public sealed record OrderConfirmed(int Number);

/// <summary>
/// A customer. Akka starts the actor with the first message to it, on one of the nodes. If that node stops, the next message
/// starts it on another one.
/// </summary>
public sealed class Customer : ReceiveActor
{
    /// <param name="id">The id of the customer.</param>
    /// <param name="store">Keeps the orders when the actor moves.</param>
    public Customer(string id, OrderStore store)
    {
        HashSet<int> orders = [.. store.Load(id)];
        Receive<PlaceOrder>(order =>
        {
            // Clients repeat an order if they get no answer. It may be stored already.
            if (orders.Add(order.Number))
                store.Save(id, order.Number);
            Sender.Tell(new OrderConfirmed(order.Number));
        });
    }
}
