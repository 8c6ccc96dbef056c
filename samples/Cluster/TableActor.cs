using Akka.Actor;
using Hhs.Actors.Collections;

internal sealed record Dish(string Name, decimal Price);

internal interface ITableMessage
{
    string Table { get; }
}

/// <summary>The caller chooses the key, so that it can repeat an order whose answer was lost.</summary>
internal sealed record Order(string Table, string Key, Dish Dish) : ITableMessage;

internal sealed record GetBill(string Table) : ITableMessage;

internal sealed record Bill(string[] Orders, decimal Total, string Node);

/// <summary>The app's own sharded entity. Its map can be on another node than the actor itself.</summary>
internal sealed class TableActor : ReceiveActor
{
    public TableActor(string table, IReplicatedMaps<Dish> tables)
    {
        var dishes = tables[table];
        string node = Akka.Cluster.Cluster.Get(Context.System).SelfAddress.ToString();
        Receive<Order>(order => dishes.PutAsync(order.Key, order.Dish).PipeTo(Sender, success: () => "ordered"));
        Receive<GetBill>(_ => dishes.ToDictionaryAsync()
            .PipeTo(Sender, success: all => new Bill([.. all.Keys], all.Values.Sum(dish => dish.Price), node)));
    }
}
