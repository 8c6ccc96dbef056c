using Hhs.Actors.Attachments;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>
/// Reads and writes one map item in the record that stores the map.
/// The item's main field holds its initial properties, and a property that changes later gets a separate field. See <see cref="ItemLayout"/>.
/// </summary>
/// <remarks>Adding a removed item again is written as a change of that item, so it merges with concurrent changes property by property.</remarks>
internal readonly struct ItemFields
{
    private readonly Func<string, IReadOnlyList<ConflictCandidate>> _candidatesOf;
    private readonly string _key;
    private readonly IEnumerable<string> _changed;
    private readonly Literal? _added;   // The value with which the item was added. It is also set for a removed item, if the history is available.

    /// <param name="candidatesOf">Returns the current values of a record field.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="changed">The properties that may have fields of their own.</param>
    /// <param name="history">The view in which to find the last value of a removed item, or null to skip that.</param>
    public ItemFields(Func<string, IReadOnlyList<ConflictCandidate>> candidatesOf, string key, IEnumerable<string> changed, RecordView? history = null)
    {
        var own = candidatesOf(StoredItem.Field(key, ""));
        (_candidatesOf, _key, _changed, _added) = (candidatesOf, key, changed, ItemLayout.AddedValueOf(own));
        MayHaveExisted = own.Count > 0 || history?.IsPartialCopy == true;
        if (_added is not null) Itself = ItemLayout.WithoutProperties(_added);
        else if (MayHaveExisted) _added = history?.LastValue(StoredItem.Field(key, ""));
    }

    /// <summary>Returns the stored fields of the map item with this key, as of the version that <paramref name="view"/> shows.</summary>
    public static ItemFields Of(ReplicatedRecord record, RecordView view, string key) =>
        new(view.SummedCandidates, key, MapItems.Latest(record).ChangedPropertiesOf(key), view);

    /// <inheritdoc cref="StoredItem.Itself"/>
    public Literal? Itself { get; }

    /// <summary>
    /// True if an item with this key exists or may have existed. It is always true in a partial copy, whose snapshot does not record removed items.
    /// </summary>
    public bool MayHaveExisted { get; }

    /// <summary>
    /// The names of all properties that the item may have.
    /// They include those of an earlier, removed item with the same key, which reappear unless the new item overwrites them.
    /// </summary>
    public IEnumerable<string> Names => (_added as Literal.Map ?? Literal.Map.Empty).Entries.ToArray().Select(property => property.Key).Union(_changed);

    /// <summary>Returns the item, or null if it does not exist.</summary>
    public StoredItem? Read() => Itself is null ? null : new(_key, Itself, Literal.Map.FromPairs([.. Names.Select(PropertyOf).Where(StoredItem.IsPresent)]));

    /// <summary>
    /// Returns true if the properties in <paramref name="written"/> have not changed since the writer read them as <paramref name="seen"/>.
    /// </summary>
    public bool IsUnchangedSince(StoredItem seen, StoredItem written)
    {
        if (!seen.Itself!.Equals(Itself)) return false;
        written = WithStoredSpelling(written);
        foreach (var (name, _) in written.Properties.Entries) if (!seen.Has(name, ValueOf(name))) return false;
        foreach (var addition in written.Additions) if (!seen.Has(addition.Property, ValueOf(addition.Property))) return false;
        return true;
    }

    /// <summary>
    /// Throws if the item is an attachment reference itself, instead of having one as a property.
    /// Items merge property by property, which could mix the id of one file with the key of another.
    /// </summary>
    /// <exception cref="ArgumentException">The item is an attachment.</exception>
    public static void RequireNoAttachment(StoredItem item)
    {
        if (!Attachment.TryRead(item.Properties, out _)) return;
        throw new ArgumentException("an attachment cannot be a whole item of a map or list: make it a property of the item, such as 'photo'");
    }

    /// <summary>Returns true if an item with an unused key can be written as <see cref="MainFieldOf"/> alone: it is small, and is no attachment.</summary>
    public static bool FitsMainField(StoredItem item)
    {
        int size = SizeOf(item.Itself!);
        foreach (var (name, value) in item.Properties.Entries) size += name.Length + SizeOf(value);
        return size < InlineCapacity && !Attachment.TryRead(item.Properties, out _);
    }

    /// <summary>Returns the field that <see cref="Write"/> would append for an item that passes <see cref="FitsMainField"/>.</summary>
    public static (string Name, Literal Value) MainFieldOf(StoredItem item) =>
        (StoredItem.Field(item.Key, ""), item.Properties.Count > 0 ? item.Properties : item.Itself!);

    /// <summary>Appends to <paramref name="fields"/> the writes that turn the stored item into <paramref name="item"/>.</summary>
    /// <remarks>
    /// The first write is always to the item's main field, which says that the item exists.
    /// It is written even if unchanged, so that the item survives a concurrent removal.
    /// </remarks>
    /// <param name="item">The wanted state of the item.</param>
    /// <param name="fields">The fields of the operation, to which this method appends.</param>
    /// <param name="inlineCapacity">
    /// About how many characters of a new item's properties go into its main field. Every change rewrites that field, so the rest get separate fields.
    /// </param>
    /// <returns>True if the item is new or is replaced as a whole, as when an item that is just a number changes.</returns>
    public bool Write(StoredItem item, List<(string, Literal)> fields, int inlineCapacity = InlineCapacity)
    {
        bool keepsOwnField = _added is not null && ItemLayout.WithoutProperties(_added).Equals(item.Itself), exists = keepsOwnField && Itself is not null;
        if (exists) item = WithStoredSpelling(item);
        var (first, added) = (fields.Count, new List<KeyValuePair<string, Literal>>());
        foreach (var (name, value) in item.Properties.Entries)
        {
            // A removed item with the same key may have left a field for this property, possibly with a conflict.
            // Overwrite that field even if the value is equal, which resolves the conflict.
            string field = StoredItem.Field(_key, name);
            bool isLeftOver = !exists && _candidatesOf(field).Count > 0;
            if (!isLeftOver && value.Equals(keepsOwnField ? ValueOf(name) : ItemJson.Absent)) continue;
            if (!isLeftOver && !MayHaveExisted && (inlineCapacity -= name.Length + SizeOf(value)) > 0) added.Add(new(name, value));
            else fields.Add((field, value));
        }
        fields.Insert(first, (StoredItem.Field(_key, ""), keepsOwnField ? _added! : added.Count > 0 ? Literal.Map.FromPairs([.. added]) : item.Itself!));
        return !exists;
    }

    /// <summary>Returns the value of a property, or <see cref="ItemJson.Absent"/> if the item lacks the property.</summary>
    public Literal ValueOf(string name) => ItemLayout.ValueOf(_added, name, _candidatesOf(StoredItem.Field(_key, name)));

    /// <summary>Returns the name under which a property is stored, ignoring case. Returns the given name if the item lacks the property.</summary>
    public string SpellingOf(string name)
    {
        if (Has(name)) return name;
        return Names.Where(other => other.Equals(name, StringComparison.OrdinalIgnoreCase)).Order(StringComparer.Ordinal).FirstOrDefault(Has) ?? name;
    }

    private StoredItem WithStoredSpelling(StoredItem item) => item.Properties.Count == 0 ? item : item.SpelledAs(Names, Has);

    private bool Has(string name) => !ValueOf(name).Equals(ItemJson.Absent);

    private KeyValuePair<string, Literal> PropertyOf(string name) => new(name, ValueOf(name));

    private static int SizeOf(Literal value) => value switch
    {
        Literal.Boolean or Literal.Number => 8,
        Literal.String text => text.Value.Length,
        _ => JsonText.Write(value).Length,
    };

    private const int InlineCapacity = 1024;
}
