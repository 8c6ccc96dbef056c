using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Mapping;

public sealed class ValueTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    public async Task Values_from_a_device_survive_the_database_and_a_map_and_then_compare_as_equal(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var services = ShopDb.ServicesOf(database.Configure, ShopDb.AddRows);
        var family = services.GetRequiredService<RowFamily>();
        var table = family.TableOf("Product:")!;
        await using var db = database.Open<ShopDb>();
        await db.Database.EnsureCreatedAsync();
        var written = JsonElement.Parse($$$"""
            {"code":"a", "name":"Tee ☕", "price":"1.10", "big":"9007199254740993", "weight":1e20, "kind":"tool", "sides":"Left, Right",
             "added":"2027-01-04T11:00:00+02:00", "opens":"2027-01-04T09:00:00Z", "sold":"2027-01-04T11:00:00+02:00", "day":"2027-01-04",
             "bytes":"AAEC", "tags":["x","y"], "kinds":["Tool"], "mail":"ann@shop.example",
             "photo":{"attachment":"{{{Zeros}}}", "key":"{{{Zeros}}}", "name":"a.png", "size":3}}
            """);
        var entry = db.Entry(new Product { Shop = "ann" });
        foreach (var property in written.EnumerateObject())
        {
            var column = table.FindColumn(property.Name)!;
            Assert.True(column.Format.TryConvert(property.Value, out object? value), property.Name);
            Assert.Null(column.Format.WhyInvalid(value));
            entry.Property(column.Name).CurrentValue = value;
        }
        entry.State = EntityState.Added;
        await db.SaveChangesAsync();

        var row = Assert.Single(await table.Queries.ReadAsync(db, ["ann"], default));
        var (key, item) = Assert.Single(await RowItems.CreateAsync(family.Keys, db, [row], default));
        using var host = await StartMapsAsync();
        var map = host.Services.GetRequiredService<IReplicatedMaps<JsonObject>>()["ann"];
        await map.PutAsync(key, item);
        var shown = (await map.GetAsync(key))!;

        Assert.Equal("Product:a a Tool ann@shop.example", $"{key} {shown["id"]} {shown["kind"]} {shown["mail"]}");
        var added = new DateTime(2027, 1, 4, 9, 0, 0, DateTimeKind.Utc);
        Assert.Equal(provider == Provider.Postgres ? added : added.ToLocalTime(), shown["added"].Deserialize<DateTime>());
        Assert.True(RowItems.AreSame(item, shown), shown.ToJsonString());
        foreach (var (column, value) in table.Columns.Zip(row.Values))
        {
            written.TryGetProperty(column.JsonName, out var original);
            Assert.True(column.Format.Matches(value, original), column.Name);
            Assert.True(column.Format.Matches(value, JsonSerializer.SerializeToElement(shown[column.JsonName])), column.Name);
            Assert.False(column.Format.Matches(value, JsonElement.Parse("[]")), column.Name);
            var changed = shown.DeepClone();
            changed[column.JsonName] = "7";
            Assert.False(RowItems.AreSame(item, changed), column.Name);
        }
    }

    [Theory]
    [InlineData("name", "null", "Name is required.")]
    [InlineData("name", "5", "Name has an invalid value.")]
    [InlineData("name", "\"a\\u0000\"", "Name cannot contain a NUL character.")]
    [InlineData("name", "\"\\ud800\"", "Name has an invalid value.")]
    [InlineData("name", $"\"{Zeros}{Zeros}{Zeros}\"", "Name can have at most 100 characters.")]
    [InlineData("big", "1e30", "Big has an invalid value.")]
    [InlineData("price", "{}", "Price has an invalid value.")]
    [InlineData("weight", "\"NaN\"", "Weight must be a finite number.")]
    [InlineData("kind", "7", "Kind has an invalid value.")]
    [InlineData("kind", "\"Toy\"", "Kind has an invalid value.")]
    [InlineData("sides", "4", "Sides has an invalid value.")]
    [InlineData("added", "5", "Added has an invalid value.")]
    [InlineData("day", "\"2027-02-30\"", "Day has an invalid value.")]
    [InlineData("bytes", "\"*\"", "Bytes has an invalid value.")]
    [InlineData("tags", "[null]", "Tags cannot contain null.")]
    [InlineData("kinds", "[7]", "Kinds has an invalid value.")]
    [InlineData("mail", "\"ann\"", "Mail has an invalid value.")]
    [InlineData("photo", "{\"name\":\"a\"}", "Photo has an invalid value.")]
    public void A_value_that_the_column_cannot_hold_is_refused_with_a_reason(string column, string json, string expected)
    {
        using var services = ShopDb.ServicesOf(db => db.UseSqlite(), ShopDb.AddRows);
        var found = services.GetRequiredService<RowFamily>().TableOf("Product:")!.FindColumn(column)!;
        bool isConverted = found.Format.TryConvert(JsonElement.Parse(json), out object? value);
        Assert.Equal(expected, isConverted ? found.Format.WhyInvalid(value) : Refuse.Invalid(found).Message);
    }

    private static async Task<Microsoft.Extensions.Hosting.IHost> StartMapsAsync()
    {
        var builder = TestHost.Builder();
        builder.Services.AddHhs(_ => { }).AddMaps<JsonObject>("shops");
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private const string Zeros = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
}
