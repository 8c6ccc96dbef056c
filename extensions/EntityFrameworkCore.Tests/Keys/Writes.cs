using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore.Tests.Keys;

/// <summary>Sends writes of representative 1 straight to the check, as a modified client could. Each call returns the reason, or null.</summary>
internal sealed class Writes(RowsServer<SalesDb> server)
{
    /// <summary>The key of the last addition.</summary>
    public string Added { get; private set; } = "";

    public Task<string?> AddAsync(string table, string json)
    {
        Added = $"{table}:n{Guid.NewGuid():N}";
        return SendAsync(Change(Added, json, "{}"));
    }

    public async Task<string?> EditAsync(string key, string json, string? seen = null) =>
        await SendAsync(Change(key, json, seen ?? await ItemAsync(key) ?? "{}") with { IsEdit = true });

    public async Task<string?> DeleteAsync(string key) =>
        await SendAsync(Change(key, "{}", "{}") with { IsRemoved = true, Before = JsonNode.Parse(await ItemAsync(key) ?? "{}")!.AsObject() });

    /// <summary>Returns the item that the tables have for a key, or null.</summary>
    public Task<string?> ItemAsync(string key) => server.WithDbAsync(async db =>
    {
        var rows = await server.Family.TableOf(key)!.Queries.ReadAsync(db, ["1"], default);
        var items = await RowItems.CreateAsync(server.Family.Keys, db, rows, default);
        return items.Find(item => item.Key == key).Value?.ToJsonString();
    });

    private static Change<JsonObject> Change(string key, string json, string seen)
    {
        var former = JsonElement.Parse(seen);
        var written = JsonElement.Parse(json).EnumerateObject().Select(property =>
            new WrittenProperty(property.Name, property.Value, former.TryGetProperty(property.Name, out var value) ? value : JsonElement.Parse("null")));
        return new("reps/1", key, "1", [], []) { WriteId = $"{Guid.NewGuid():N}"[..10], Written = [.. written] };
    }

    private Task<string?> SendAsync(Change<JsonObject> change) =>
        server.WriteAsync([change]);
}
