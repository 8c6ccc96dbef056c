using Dapper;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Sql.Tests.Samples;

/// <summary>The samples of docs/data/tables.md: items of a map by a condition, and what is joined as an app's own type.</summary>
public sealed class TypedSample
{
    private sealed record Person(string Name, string City);

    private sealed record Order(string Person, decimal Total);

    private sealed record Sales(string City, double Total);

    [Fact(Timeout = Hang.Test)]
    public async Task The_documented_sample_finds_typed_map_items_by_SQL_conditions()
    {
        await using var node = await HhsNode.StartAsync(new());
        var people = node.Map<Person>("people");
        await people.PutAsync("ann", new("Ann", "Genk"));
        await people.PutAsync("bob", new("Bob", "Genk"));
        await people.PutAsync("cid", new("Cid", "Gent"));
        await node.Map<Order>("orders").AddAsync(new("bob", 99.50m));
        var (city, least) = ("Genk", 50m);

        var near = await people.QueryAsync($"city = {city} order by name limit 20");
        foreach (var (key, person) in near) Console.WriteLine($"{key}: {person.Name}");
        var good = await people.QueryAsync($"key in (select person from orders where total >= {least})");

        await using var rows = await node.QueryAsync($"select city, sum(total) as total from people p join orders o on o.person = p.key group by 1");
        foreach (var sales in rows.Parse<Sales>()) Console.WriteLine($"{sales.City}: {sales.Total}");   // Parse is Dapper's

        string folder = Directory.CreateTempSubdirectory("hhs-typed-").FullName;
        await using (var tables = await node.TablesAsync(Path.Combine(folder, "shop.db"), ["people", "orders"]))
        {
            await foreach (var cities in tables.WatchAsync(db => db.Query<string>("select distinct city from people order by 1")))   // Query is Dapper's
            {
                Console.WriteLine(string.Join(", ", cities));
                Assert.Equal(["Genk", "Gent"], cities);
                break;
            }
        }
        Directory.Delete(folder, recursive: true);

        Assert.Equal([new Person("Ann", "Genk"), new Person("Bob", "Genk")], near.Values);
        Assert.Equal(["bob"], good.Keys);
    }
}
