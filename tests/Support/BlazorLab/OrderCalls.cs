using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The calls of the benchmark <c>blazor-sync</c>, for the items of its server.</summary>
public static class OrderCalls
{
    private static LiveList<Order>? _rows;

    /// <summary>Opens a live list of the first items, or of all. Returns the number of its rows.</summary>
    [JSInvokable]
    public static async Task<int> ShowOrders(string name, int? count)
    {
        _rows = count is { } first ? Map(name).OrderBy(order => order.Title).Take(first).Live() : Map(name).Live(order => order.Title);
        await _rows.Loaded;
        return _rows.Count;
    }

    /// <summary>Waits until the map has synced, and its live list is current. Returns the number of the list's rows.</summary>
    [JSInvokable]
    public static async Task<int> SyncOrders(string name)
    {
        await Map(name).RecordAsync();   // Only an open collection syncs.
        if (!await Lab.Sync()) throw new TimeoutException("the map did not sync");
        if (_rows is not null) await _rows.WhenCurrentAsync();
        return _rows?.Count ?? 0;
    }

    [JSInvokable]
    public static Task<int> CountOrders(string name) => Map(name).CountAsync();

    private static IReplicatedMap<Order> Map(string name) => Lab.Peer.Map(name, OrderJson.Default.Order);
}

internal sealed record Order(string Title, string Customer, string Notes, string Status, int Quantity, double Price, bool Done);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Order))]
internal sealed partial class OrderJson : JsonSerializerContext;
