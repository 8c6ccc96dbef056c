using System.Security.Cryptography;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>An item of a map. <see cref="ItemFields"/> reads it from the fields of a record, and writes it there.</summary>
/// <param name="key">Its key.</param>
/// <param name="itself">See <see cref="Itself"/>.</param>
/// <param name="properties">See <see cref="Properties"/>.</param>
internal sealed class StoredItem(string key, Literal? itself, Literal.Map properties)
{
    private readonly Literal.Map? _properties = properties;
    private readonly byte[] _text = [];

    /// <param name="key">Its key.</param>
    /// <param name="text">What <see cref="ToText()"/> has made.</param>
    public StoredItem(string key, byte[] text) : this(key, text[0] == '{' ? Literal.Boolean.True : LiteralReader.ReadOwn(text), Literal.Map.Empty)
    {
        if (text[0] == '{') (_properties, _text) = (null, text);
    }

    /// <summary>Its key.</summary>
    public string Key { get; } = key;

    /// <summary>True for an item with properties, the value for one without; null where the item is not there.</summary>
    public Literal? Itself { get; } = itself;

    /// <summary>The properties. To be written, one can be <see cref="ItemJson.Absent"/>.</summary>
    public Literal.Map Properties => _properties ?? (Literal.Map)LiteralReader.ReadOwn(_text);

    /// <summary>See <see cref="ItemVersions"/>; null unless it was asked for.</summary>
    public string? Version { get; private set; }

    /// <summary>Amounts that are to be added to properties when it is written.</summary>
    public IReadOnlyList<AdditionMessages.Addition> Additions { get; init; } = [];

    /// <summary>The JSON text of the properties.</summary>
    public ReadOnlySpan<byte> Text => _properties is null ? _text : JsonText.Write(_properties);

    /// <summary>The item as JSON, a fifth of what literals take, for who keeps many: its properties, which are a map, or its value, which is none.</summary>
    public byte[] ToText()
    {
        if (_properties is null) return _text;
        bool hasProperties = Itself!.Equals(Literal.Boolean.True) && _properties.Count > 0;
        return JsonText.Write(hasProperties ? _properties : Itself);
    }

    /// <summary>The same with some properties last: an order that counts for who reads the text, and not for who reads <see cref="Properties"/>.</summary>
    public byte[] ToText(HashSet<string> last)
    {
        var ordered = Properties.Entries.ToArray().OrderBy(property => last.Contains(property.Key));
        var members = ordered.SelectMany(property => JsonText.Write(Literal.Map.Of((property.Key, property.Value)))[1..^1].Append((byte)','));
        return [.. "{"u8, .. members.SkipLast(1), .. "}"u8];
    }

    /// <summary>The same item with other properties.</summary>
    public StoredItem With(Literal.Map other) => new(Key, Itself, other) { Additions = Additions };

    /// <summary>The same item, to be written with an addition in the place of a property's value. Without the property it begins at a start.</summary>
    public StoredItem Adding(string property, decimal amount, decimal start = 0) =>
        new(Key, Itself, Properties.Without(property)) { Additions = [.. Additions, new(property, amount, start)] };

    /// <summary>The same item with its version.</summary>
    public StoredItem WithVersion(string version)
    {
        var copy = (StoredItem)MemberwiseClone();
        copy.Version = version;
        return copy;
    }

    /// <inheritdoc cref="ItemLayout.Field"/>
    public static string Field(string key, string property) => ItemLayout.Field(key, property);

    /// <inheritdoc cref="ItemLayout.Of"/>
    public static (string? Key, string Property) Of(string field) => ItemLayout.Of(field);

    /// <summary>A key that nobody else has.</summary>
    public static string NewKey() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>Why something cannot be a key; null if it can.</summary>
    public static string? WhyNoKey(string key)
    {
        if (key.Length is 0 or >= RecordPayloads.NameUnitsMax)
            return $"'{Reject.Excerpt(key)}' cannot be a key: 1 to {RecordPayloads.NameUnitsMax - 1} characters";
        if (Surrogates.FirstLone(key) >= 0)
            return $"'{Surrogates.Replace(Reject.Excerpt(key))}' cannot be a key: it has half a character, a surrogate without its partner";
        return null;
    }

    /// <summary>The same item, its properties spelled as in the item that is here: names that differ in case alone are one property.</summary>
    /// <remarks>
    /// A property is written in both spellings if earlier versions of an app have stored it in two. Names that the item has itself stay as they are.
    /// </remarks>
    /// <param name="names">The names that the properties have here, each of which may be asked about.</param>
    /// <param name="isThere">Whether there is a property with a name.</param>
    public StoredItem SpelledAs(IEnumerable<string> names, Func<string, bool> isThere)
    {
        var written = Properties;
        List<string> others = [.. names.Where(name => !written.Has(name))];
        if (others.Count == 0) return this;
        var spellings = others.ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        var spelled = new List<KeyValuePair<string, Literal>>();
        foreach (var property in written.Entries)
        {
            string[] here = [.. spellings[property.Key].Where(isThere)];
            if (here.Length == 0 || isThere(property.Key)) spelled.Add(property);
            foreach (string name in here) spelled.Add(new(name, property.Value));
        }
        return With(Literal.Map.FromPairs([.. spelled]));
    }

    /// <summary>The same item, to be written in its own spellings for who tells them apart, as a page and a dictionary do.</summary>
    /// <param name="old">What is here. A property that it has in another spelling alone is gone.</param>
    public StoredItem InOwnSpelling(StoredItem old)
    {
        var (written, had) = (Properties, old.Properties);
        var own = written.Entries.ToArray().ToLookup(property => property.Key, StringComparer.OrdinalIgnoreCase);
        KeyValuePair<string, Literal>[] others = [.. had.Entries.ToArray().Where(property => !written.Has(property.Key) && own.Contains(property.Key))
            .Select(property => own[property.Key].Any(each => had.Has(each.Key)) ? property : new(property.Key, ItemJson.Absent))];
        return others.Length == 0 ? this : With(Literal.Map.FromPairs([.. written.Entries, .. others]));
    }

    /// <summary>The items among the fields of a space's map. Ask another map for <see cref="MapMessages.Get"/>: its fields leave out removals.</summary>
    public static IEnumerable<StoredItem> From(IEnumerable<RecordField> fields) =>
        from item in fields.GroupBy(field => Of(field.Name).Key)
        where item.Key is not null
        let writes = item.ToDictionary(field => field.Name, field => field.Candidates, StringComparer.Ordinal)
        let changed = item.Select(field => Of(field.Name).Property).Where(name => name.Length > 0)
        let read = new ItemFields(field => writes.GetValueOrDefault(field, []), item.Key!, changed).Read()
        where read is not null
        select read;

    /// <summary>Whether a property has a value.</summary>
    public static bool IsPresent(KeyValuePair<string, Literal> property) => !property.Value.Equals(ItemJson.Absent);

    /// <summary>Whether it says this of a property: one that is absent is as one that was never there.</summary>
    public bool Has(string property, Literal value) => value.Equals(Properties[property] ?? ItemJson.Absent);

    /// <summary>The same item, to be written so that it has none of the properties given but those that it names.</summary>
    public StoredItem WithoutOthers(IEnumerable<string> properties)
    {
        var lacking = properties.Where(name => !Properties.Has(name));
        KeyValuePair<string, Literal>[] others = [.. lacking.Select(name => KeyValuePair.Create(name, ItemJson.Absent))];
        return others.Length == 0 ? this : With(Literal.Map.FromPairs([.. Properties.Entries, .. others]));
    }

    private const int KeyBytes = 8;
}
