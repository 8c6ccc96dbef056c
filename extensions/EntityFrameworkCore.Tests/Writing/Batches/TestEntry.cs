using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

/// <summary>The changes of one entry, as the check gets them.</summary>
internal sealed class TestEntry(int rep = 1, bool isTransaction = true)
{
    private readonly string _writeId = $"{Guid.NewGuid():N}"[..10];

    public List<Change<JsonObject>> Changes { get; } = [];

    /// <summary>The changes in the order of the calls.</summary>
    public List<TransactionStep> Steps { get; } = [];

    public static string NewKey(string table) => $"{table}:n{Guid.NewGuid():N}";

    /// <summary>Adds a row under a new key, or under the key that follows the table's name.</summary>
    public TestEntry Add(string table, object values) => With(table.Contains(':', StringComparison.Ordinal) ? table : NewKey(table), values, null);

    public TestEntry AddLine(string order, int product, int position, int quantity = 0) =>
        Add("Line", new { orderId = order, productId = $"Product:{product}", position, quantity });

    public TestEntry Edit(string key, object seen, object values) => With(key, values, seen);

    public TestEntry Delete(string key) => With(key, null, null);

    /// <summary>Removes an item that the author has seen.</summary>
    public TestEntry DeleteSeen(string key)
    {
        Delete(key);
        Changes[^1] = Changes[^1] with { RemovesSeenItem = true };
        return this;
    }

    /// <summary>Adds a step whose values a later call replaces.</summary>
    public TestEntry Step(string key, object values)
    {
        Steps.Add(new(key, JsonSerializer.SerializeToElement(values)));
        return this;
    }

    private TestEntry With(string key, object? values, object? seen)
    {
        Steps.Add(new(key));
        var former = JsonSerializer.SerializeToNode(seen);
        var written = JsonSerializer.SerializeToElement(values ?? new { }).EnumerateObject()
            .Select(property => new WrittenProperty(property.Name, property.Value, JsonSerializer.SerializeToElement(former?[property.Name])));
        Changes.Add(new($"reps/{rep}", key, $"{rep}", null, values is null ? null : [])
        {
            WriteId = _writeId, IsEdit = seen is not null, Written = [.. written], IsInTransaction = isTransaction,
        });
        return this;
    }
}
