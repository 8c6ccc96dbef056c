using Hhs.Actors.Attachments;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Fields of a record that an item consists of: only those are written that differ from what is there.</summary>
/// <param name="candidatesOf">What the record says of a field.</param>
/// <param name="key">The item's key.</param>
/// <param name="changed">Properties that may have fields, for what is written in another spelling.</param>
internal readonly struct ItemFields(Func<string, IReadOnlyList<ConflictCandidate>> candidatesOf, string key, IEnumerable<string> changed)
{
    private readonly Literal? _added = StoredItem.AddedAs(candidatesOf(StoredItem.Field(key, "")));

    /// <summary>Whether it is there, and no plain value.</summary>
    public bool HasProperties => _added is not null && ItemLayout.Itself(_added).Equals(Literal.Boolean.True);

    /// <summary>Whether it is as somebody has seen it, in the properties that are to be written.</summary>
    public bool Is(StoredItem seen, StoredItem written)
    {
        if (_added is null || !ItemLayout.Itself(_added).Equals(seen.Itself)) return false;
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
        int first = fields.Count;
        bool isThere = _added is not null && ItemLayout.Itself(_added).Equals(item.Itself);
        if (isThere) item = Spelled(item);
        fields.Add((StoredItem.Field(key, ""), isThere ? _added! : item.Itself!));
        var added = new List<KeyValuePair<string, Literal>>();
        foreach (var (name, value) in item.Properties.Entries)
        {
            string field = StoredItem.Field(key, name);
            if (isThere ? !value.Equals(ValueOf(name)) : candidatesOf(field).Count > 0) fields.Add((field, value));
            else if (isThere || value.Equals(ItemJson.Absent)) continue;
            else if ((room -= name.Length + SizeOf(value)) > 0) added.Add(new(name, value));
            else fields.Add((field, value));
        }
        if (added.Count > 0) fields[first] = (StoredItem.Field(key, ""), Literal.Map.FromPairs([.. added]));
        return !isThere;
    }

    /// <summary>The value of a property; <see cref="ItemJson.Absent"/> for none.</summary>
    public Literal ValueOf(string name) =>
        StoredItem.ChangedTo(candidatesOf(StoredItem.Field(key, name)))
        ?? (_added as Literal.Map)?[name]
        ?? ItemJson.Absent;

    /// <summary>The name under which it has a property, in whichever case; the name itself if it has none.</summary>
    public string SpellingOf(string name)
    {
        if (Has(name)) return name;
        return Names().Where(other => other.Equals(name, StringComparison.OrdinalIgnoreCase)).Order(StringComparer.Ordinal).FirstOrDefault(Has) ?? name;
    }

    private StoredItem Spelled(StoredItem item) => item.Properties.Count == 0 ? item : item.SpelledAs(Names(), Has);

    private bool Has(string name) => !ValueOf(name).Equals(ItemJson.Absent);

    private string[] Names() => [.. (_added as Literal.Map ?? Literal.Map.Empty).Entries.ToArray().Select(property => property.Key), .. changed];

    private static int SizeOf(Literal value) => value switch
    {
        Literal.Boolean or Literal.Number => 8,
        Literal.String text => text.Value.Length,
        _ => JsonText.Write(value).Length,
    };
}
