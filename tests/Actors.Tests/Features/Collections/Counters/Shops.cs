using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Counters;

/// <summary>Devices with a map whose item <c>pen</c> has a number <c>Stock</c>.</summary>
internal static class Shops
{
    public static Device Open(bool isPrivate = false, int seed = 0)
    {
        var shop = Device.Of(RecordPayloads.Create("products"), isPrivate, seed);
        shop.Write(Put(Literal.Map.Of(("Name", "Pen"), ("Stock", 10))));
        return shop;
    }

    public static MapMessages.Put Put(Literal.Map properties, string key = "pen") => new([new(key, true, properties)]);

    public static AdditionMessages.Add Adding(decimal amount, string property = "Stock") => new("pen", [(property, amount)]);

    public static ContentHash Add(this Device shop, decimal amount) => shop.Write(Adding(amount))[^1];

    public static ContentHash Count(this Device shop, Literal number) => shop.Write(Put(Literal.Map.Of(("Stock", number))))[^1];

    /// <summary>Writes the whole item, as apps and pages do.</summary>
    public static ContentHash Replace(this Device shop, Literal.Map properties) =>
        shop.Write(new MapMessages.Put(shop.Ask<IReadOnlyList<StoredItem>>(new MapMessages.New([new("pen", true, properties)]))))[^1];

    public static Literal? Stock(this Device shop, Position? at = null) =>
        shop.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get(["pen"]), at) is [var pen] ? pen.Properties["Stock"] : null;

    public static IReadOnlyList<Conflict> Conflicts(this Device shop) => shop.Ask<IReadOnlyList<Conflict>>(new ObjectMessages.Conflicts());

    public static T Look<T>(this Device shop, Func<ReplicatedRecord, DagVersion, T> look) where T : notnull =>
        shop.Ask<T>(new Looking((record, at) => look(record, at)));

    private sealed record Looking(Func<ReplicatedRecord, DagVersion, object> Look) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => Look((ReplicatedRecord)target, at);
    }
}
