using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>The part of a record's <c>set</c> or <c>remove</c> operation that concerns one item. See <see cref="ItemLayout"/>.</summary>
internal sealed class ItemWrite(string key)
{
    public string Key { get; } = key;

    /// <summary>The value written to the item's main field, or null for none. An edit repeats the value with which the item was added.</summary>
    public Literal? Main { get; private set; }

    /// <summary>True if the operation removes the item.</summary>
    public bool IsRemoval { get; private set; }

    /// <summary>The properties that are written to fields of their own.</summary>
    public Dictionary<string, PropertyWrite> Properties { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns true if this is a part of a transaction's echo, and changes nothing, because its author had already removed the item.</summary>
    public bool IsEcho(Literal.Map operation, ReplicatedRecord record, DagVersion basedOn) =>
        IsRemoval
        && Properties.Count == 0
        && ItemTransaction.IsEcho(operation)
        && ItemLayout.AddedValueOf(record.View(basedOn).Candidates(ItemLayout.Field(Key, ""))) is null;

    /// <summary>Splits a valid operation by item.</summary>
    /// <param name="operation">A <c>set</c> or <c>remove</c> operation.</param>
    /// <param name="otherField">A field of the operation that belongs to no item, or null if there is none.</param>
    public static IReadOnlyCollection<ItemWrite> AllIn(Literal.Map operation, out string? otherField)
    {
        otherField = null;
        var values = operation["fields"] as Literal.Map ?? Literal.Map.Empty;
        var writes = new Dictionary<string, ItemWrite>(StringComparer.Ordinal);
        foreach (string field in ItemTransaction.FieldsOf(operation))
        {
            if (ItemLayout.ParseField(field) is not ({ } key, var property))
            {
                otherField = field;
                continue;
            }
            if (ItemAddition.PropertyFieldOf(field) is { } counter && ItemAddition.TryFind(values, counter) is not null)
            {
                // The amount is read with its counter. A field whose name ends like an amount's is never read as a counter.
                if (ItemAddition.PropertyFieldOf(counter) is not null) otherField = field;
                continue;
            }
            if (!writes.TryGetValue(key, out var write)) writes.Add(key, write = new(key));
            if (property.Length > 0) write.Properties.Add(property, new(values[field] ?? ItemLayout.Absent, ItemAddition.TryFind(values, field)));
            else if (values[field] is { } main) write.Main = main;
            else write.IsRemoval = true;
        }
        return writes.Values;
    }
}

/// <summary>A write of one property.</summary>
/// <param name="Value">The new value, or <see cref="ItemLayout.Absent"/> for a removal. For an addition, it is the writer's new total.</param>
/// <param name="Addition">The amount that is added to a counter, or null if the write sets the property.</param>
internal sealed record PropertyWrite(Literal Value, ItemAddition? Addition);
