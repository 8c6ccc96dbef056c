using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Sql.Kept;

/// <summary>Item after some edits of its row.</summary>
internal sealed class EditedItem
{
    private readonly Dictionary<string, Literal> _cells = new(StringComparer.Ordinal);

    public EditedItem(params IReadOnlyList<Edit> edits)
    {
        Edits = edits;
        foreach (var edit in edits)
        {
            if (edit.What != "update") _cells.Clear();
            (IsGone, IsNew) = (edit.What == "delete", edit.What == "insert" || (IsNew && edit.What == "update"));
            Index = edit.What == "update" ? edit.Index ?? Index : edit.Index;
            foreach (var (name, value) in edit.Cells)
            {
                if (IsNew && value.Equals(ItemJson.Absent)) _cells.Remove(name);
                else _cells[name] = value;
            }
        }
    }

    public IReadOnlyList<Edit> Edits { get; }

    public string Key => Edits[0].Key;

    public bool IsGone { get; }

    /// <summary>Whether it has nothing of an earlier item with its key.</summary>
    public bool IsNew { get; }

    /// <summary>Where in a list it is to be; null where nobody said.</summary>
    public int? Index { get; }

    /// <summary>The value of an item that has no properties; null for NULL.</summary>
    public Literal? Value => _cells.GetValueOrDefault(TableColumns.Value) is { } value && !value.Equals(ItemJson.Absent) ? value : null;

    /// <summary>Whether it is new, or has other values than before.</summary>
    public bool IsWritten => IsNew || _cells.Count > 0;

    /// <summary>Whether it is a change of an item that has to be there.</summary>
    public bool NeedsOld => !IsNew && !IsGone && !Edits.All(edit => edit.IsEmpty || edit.IsOverwritten);

    /// <summary>Whether an edit has written a property.</summary>
    public bool Writes(string property) => _cells.ContainsKey(property);

    /// <summary>The items of some edits.</summary>
    public static IEnumerable<EditedItem> Of(IEnumerable<Edit> edits) =>
        edits.GroupBy(edit => edit.Key, StringComparer.Ordinal).Select(of => new EditedItem([.. of]));

    /// <summary>The change of a map's item. One that was a value stays one, and one with properties keeps them.</summary>
    /// <param name="old">The item that was there; null for none.</param>
    /// <param name="arePlain">Whether new items are values, and have no properties.</param>
    public StoredItem ToStored(StoredItem? old, bool arePlain)
    {
        if (IsNew) old = null;
        var plain = old?.Itself is { } itself && !itself.Equals(Literal.Boolean.True) ? itself : null;
        bool isPlain = plain is not null || (arePlain && old?.Properties.Count is null or 0);
        if (isPlain && _cells.Count == 1 && Value is { } value) return new(Key, value, Literal.Map.Empty);
        return new(Key, true, Literal.Map.FromPairs(plain is null ? [.. _cells] : [new(TableColumns.Value, plain), .. _cells]));
    }

    /// <summary>The whole item, for a log, set or sequence; null if all its cells are NULL.</summary>
    /// <param name="old">The item that was there; null for none.</param>
    /// <param name="arePlain">Whether new items are values, and have no properties.</param>
    public Literal? ToElement(Literal? old, bool arePlain)
    {
        if (IsNew) old = null;
        if (_cells.Count == 0) return old;
        bool isPlain = old is null ? arePlain : old is not Literal.Map { Count: > 0 };
        if (isPlain && _cells.Keys.All(name => name == TableColumns.Value)) return Value;
        var had = old is null ? Literal.Map.Empty : isPlain ? Literal.Map.Of((TableColumns.Value, old)) : old;
        var properties = Literal.Map.FromPairs([.. ((Literal.Map)had).Entries, .. _cells]).Entries.ToArray();   // of two the last one counts
        return properties.Any(StoredItem.IsPresent) ? Literal.Map.FromPairs([.. properties.Where(StoredItem.IsPresent)]) : null;
    }

    /// <summary>Reason for which a row without any value is refused.</summary>
    public const string NoValue = "the row has only NULL, and that is no value: write one, or delete the row";

    /// <summary>Reason for which a change of a missing item is refused.</summary>
    public const string NoItem = "the object has no such item: it is gone, or its insert was refused";
}
