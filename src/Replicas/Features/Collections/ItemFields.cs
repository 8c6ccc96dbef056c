using Hhs.Actors.Attachments;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Reads and writes an item, whose properties are stored in two places: see <see cref="ItemLayout"/>.</summary>
/// <remarks>An item that is added again is written as a change of the removed one. So it merges with concurrent changes property by property.</remarks>
internal readonly struct ItemFields
{
    private readonly Func<string, IReadOnlyList<ConflictCandidate>> _candidatesOf;
    private readonly string _key;
    private readonly IEnumerable<string> _changed;
    private readonly Literal? _added;   // also of a removed item, where its history is at hand

    /// <param name="candidatesOf">What the record says of a field.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="changed">Properties that may have fields.</param>
    /// <param name="history">The record, if a removed item is to be looked up.</param>
    public ItemFields(Func<string, IReadOnlyList<ConflictCandidate>> candidatesOf, string key, IEnumerable<string> changed, RecordView? history = null)
    {
        var own = candidatesOf(StoredItem.Field(key, ""));
        (_candidatesOf, _key, _changed, _added) = (candidatesOf, key, changed, ItemLayout.AddedAs(own));
        WasThere = own.Count > 0 || history?.IsPart == true;
        if (_added is not null) Itself = ItemLayout.Itself(_added);
        else if (WasThere) _added = history?.LastValue(StoredItem.Field(key, ""));
    }

    /// <summary>An item of a map at a version.</summary>
    public static ItemFields Of(ReplicatedRecord record, RecordView view, string key) => new(view.Summed, key, MapItems.Latest(record).ChangedOf(key), view);

    /// <inheritdoc cref="StoredItem.Itself"/>
    public Literal? Itself { get; }

    /// <summary>Whether its key may have been used. A snapshot has no removals, so a part cannot rule that out.</summary>
    public bool WasThere { get; }

    /// <summary>The names of the properties that it may have. Those of a removed item show again, unless the new one overwrites them.</summary>
    public IEnumerable<string> Names => (_added as Literal.Map ?? Literal.Map.Empty).Entries.ToArray().Select(property => property.Key).Union(_changed);

    /// <summary>The item; null where it is not there.</summary>
    public StoredItem? Read() => Itself is null ? null : new(_key, Itself, Literal.Map.FromPairs([.. Names.Select(PropertyOf).Where(StoredItem.IsPresent)]));

    /// <summary>Whether it is as somebody has seen it, in the properties that are to be written.</summary>
    public bool Is(StoredItem seen, StoredItem written)
    {
        if (!seen.Itself!.Equals(Itself)) return false;
        written = Spelled(written);
        foreach (var (name, _) in written.Properties.Entries) if (!seen.Has(name, ValueOf(name))) return false;
        foreach (var addition in written.Additions) if (!seen.Has(addition.Property, ValueOf(addition.Property))) return false;
        return true;
    }

    /// <summary>Refuses an item that is itself an attachment. Its fields would merge one by one, and nothing would name the file any more.</summary>
    /// <exception cref="ArgumentException">It is one.</exception>
    public static void RequireNoAttachment(StoredItem item)
    {
        if (!Attachment.TryRead(item.Properties, out _)) return;
        throw new ArgumentException("an attachment cannot be a whole item of a map or list: make it a property of the item, such as 'photo'");
    }

    /// <summary>Adds the fields that make the item another one; answers whether it was not there, or was another value.</summary>
    /// <remarks>The first field is that of the item itself, also where it stays the same: whoever removes the item at the same time does not win.</remarks>
    /// <param name="item">The other one.</param>
    /// <param name="fields">The fields.</param>
    /// <param name="room">How much of a new item the first one may hold. It is said again with each change, so what is long gets a field of its own.</param>
    public bool Write(StoredItem item, List<(string, Literal)> fields, int room = 1024)
    {
        bool isKept = _added is not null && ItemLayout.Itself(_added).Equals(item.Itself), isThere = isKept && Itself is not null;
        if (isThere) item = Spelled(item);
        var (first, added) = (fields.Count, new List<KeyValuePair<string, Literal>>());
        foreach (var (name, value) in item.Properties.Entries)
        {
            // A field that an earlier item has left is written in any case, which settles its conflict.
            string field = StoredItem.Field(_key, name);
            bool isLeft = !isThere && _candidatesOf(field).Count > 0;
            if (!isLeft && value.Equals(isKept ? ValueOf(name) : ItemJson.Absent)) continue;
            if (!isLeft && !WasThere && (room -= name.Length + SizeOf(value)) > 0) added.Add(new(name, value));
            else fields.Add((field, value));
        }
        fields.Insert(first, (StoredItem.Field(_key, ""), isKept ? _added! : added.Count > 0 ? Literal.Map.FromPairs([.. added]) : item.Itself!));
        return !isThere;
    }

    /// <summary>The value of a property; <see cref="ItemJson.Absent"/> for none.</summary>
    public Literal ValueOf(string name) => ItemLayout.ValueOf(_added, name, _candidatesOf(StoredItem.Field(_key, name)));

    /// <summary>The name under which it has a property, in whichever case; the name itself if it has none.</summary>
    public string SpellingOf(string name)
    {
        if (Has(name)) return name;
        return Names.Where(other => other.Equals(name, StringComparison.OrdinalIgnoreCase)).Order(StringComparer.Ordinal).FirstOrDefault(Has) ?? name;
    }

    private StoredItem Spelled(StoredItem item) => item.Properties.Count == 0 ? item : item.SpelledAs(Names, Has);

    private bool Has(string name) => !ValueOf(name).Equals(ItemJson.Absent);

    private KeyValuePair<string, Literal> PropertyOf(string name) => new(name, ValueOf(name));

    private static int SizeOf(Literal value) => value switch
    {
        Literal.Boolean or Literal.Number => 8,
        Literal.String text => text.Value.Length,
        _ => JsonText.Write(value).Length,
    };
}
