using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>State of one item after some edits of its row.</summary>
internal sealed class EditedItem
{
    private readonly Dictionary<string, Literal> _cells = new(StringComparer.Ordinal);

    public EditedItem(params IReadOnlyList<Edit> edits)
    {
        Edits = edits;
        foreach (var edit in edits)
        {
            if (edit.Statement != "update") _cells.Clear();
            (IsDeleted, IsNew) = (edit.Statement == "delete", edit.Statement == "insert" || (IsNew && edit.Statement == "update"));
            Index = edit.Statement == "update" ? edit.Index ?? Index : edit.Index;
            foreach (var (name, value) in edit.Cells)
            {
                if (IsNew && value.Equals(ItemJson.Absent)) _cells.Remove(name);
                else _cells[name] = value;
            }
        }
    }

    public IReadOnlyList<Edit> Edits { get; }

    public string Key => Edits[0].Key;

    public bool IsDeleted { get; }

    /// <summary>Whether the item was inserted, and so inherits nothing from an earlier item with the same key.</summary>
    public bool IsNew { get; }

    /// <summary>The item's requested index in a list; null if no edit has set an index.</summary>
    public int? Index { get; }

    /// <summary>The value of an item without properties; null if the cell is NULL or was not written.</summary>
    public Literal? Value => _cells.GetValueOrDefault(TableColumns.Value) is { } value && !value.Equals(ItemJson.Absent) ? value : null;

    /// <summary>Whether the item is new, or any of its cells was written.</summary>
    public bool IsWritten => IsNew || _cells.Count > 0;

    /// <summary>Whether the edits only update the item, so that they must be refused if the item does not exist.</summary>
    public bool RequiresExisting => !IsNew && !IsDeleted && !Edits.All(edit => edit.IsEmpty || edit.IsOverwritten);

    /// <summary>Returns whether an edit has written the property.</summary>
    public bool Writes(string property) => _cells.ContainsKey(property);

    /// <summary>Groups the edits by key, and returns one item for each key.</summary>
    public static IEnumerable<EditedItem> Of(IEnumerable<Edit> edits) =>
        edits.GroupBy(edit => edit.Key, StringComparer.Ordinal).Select(group => new EditedItem([.. group]));

    /// <summary>
    /// Returns the change to write to an item of a map.
    /// Where possible, a simple value such as a string stays a simple value, and an item with properties keeps its properties.
    /// </summary>
    /// <param name="old">The previous item; null if there was none.</param>
    /// <param name="arePlain">Whether new items are simple values, such as strings or numbers, and have no properties.</param>
    public StoredItem ToStored(StoredItem? old, bool arePlain)
    {
        if (IsNew) old = null;
        var plain = old?.Itself is { } itself && !itself.Equals(Literal.Boolean.True) ? itself : null;
        bool isPlain = plain is not null || (arePlain && old?.Properties.Count is null or 0);
        if (isPlain && _cells.Count == 1 && Value is { } value) return new(Key, value, Literal.Map.Empty);
        return new(Key, true, Literal.Map.FromPairs(plain is null ? [.. _cells] : [new(TableColumns.Value, plain), .. _cells]));
    }

    /// <summary>Returns the complete item for a log, set or sequence; null if all its cells are NULL.</summary>
    /// <param name="old">The previous item; null if there was none.</param>
    /// <param name="arePlain">Whether new items are simple values, such as strings or numbers, and have no properties.</param>
    public Literal? ToElement(Literal? old, bool arePlain)
    {
        if (IsNew) old = null;
        if (_cells.Count == 0) return old;
        bool isPlain = old is null ? arePlain : old is not Literal.Map { Count: > 0 };
        if (isPlain && _cells.Keys.All(name => name == TableColumns.Value)) return Value;
        var previous = old is null ? Literal.Map.Empty : isPlain ? Literal.Map.Of((TableColumns.Value, old)) : old;
        // If a name occurs twice, the last value wins.
        var properties = Literal.Map.FromPairs([.. ((Literal.Map)previous).Entries, .. _cells]).Entries.ToArray();
        return properties.Any(StoredItem.IsPresent) ? Literal.Map.FromPairs([.. properties.Where(StoredItem.IsPresent)]) : null;
    }

    /// <summary>The reason for refusing a row without any value.</summary>
    public const string NoValueError = "the row has only NULL, and that is no value: write one, or delete the row";

    /// <summary>The reason for refusing an update of a missing item.</summary>
    public const string NoItemError = "the object has no such item: it is gone, or its insert was refused";
}
