using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>An item of a map in its stored, untyped form. <see cref="ItemFields"/> reads it from the fields of a record, and writes it to them.</summary>
/// <param name="key">The item's key.</param>
/// <param name="itself">See <see cref="Itself"/>.</param>
/// <param name="properties">See <see cref="Properties"/>.</param>
internal sealed class StoredItem(string key, Literal? itself, Literal.Map properties)
{
    private readonly Literal.Map? _properties = properties;
    private readonly byte[] _text = [];

    /// <param name="key">The item's key.</param>
    /// <param name="text">The JSON text that <see cref="ToText()"/> returned.</param>
    public StoredItem(string key, byte[] text) : this(key, text[0] == '{' ? Literal.Boolean.True : LiteralReader.ReadTrusted(text), Literal.Map.Empty)
    {
        if (text[0] == '{') (_properties, _text) = (null, text);
    }

    public string Key { get; } = key;

    /// <summary>
    /// The item's value if the item is a single value, such as a string or number.
    /// For an item with properties, it is the placeholder <c>true</c>. It is null if the item does not exist.
    /// </summary>
    public Literal? Itself { get; } = itself;

    /// <summary>The item's properties. In an item that is to be written, the value <see cref="ItemJson.Absent"/> removes a property.</summary>
    public Literal.Map Properties => _properties ?? (Literal.Map)LiteralReader.ReadTrusted(_text);

    /// <summary>The item's version (see <see cref="ItemVersions"/>), or null if the version was not requested.</summary>
    public string? Version { get; private set; }

    /// <summary>In a reported change, the user who made it. The subscriber's node sets it: see <see cref="ChangesWithAuthors"/>.</summary>
    [field: NonSerialized]
    public string? UserId { get; set; }

    /// <summary>The amounts to add to counters when the item is written.</summary>
    public IReadOnlyList<AdditionMessages.Addition> Additions { get; init; } = [];

    /// <summary>The JSON text of the properties.</summary>
    public ReadOnlySpan<byte> Text => _properties is null ? _text : JsonText.Write(_properties);

    /// <summary>
    /// Returns the item as JSON: an object of its properties, or its plain value.
    /// Caches keep items in this form, because it needs a fifth of the memory of the parsed form.
    /// </summary>
    public byte[] ToText()
    {
        if (_properties is null) return _text;
        bool hasProperties = Itself!.Equals(Literal.Boolean.True) && _properties.Count > 0;
        return JsonText.Write(hasProperties ? _properties : Itself);
    }

    /// <summary>
    /// Returns the item as JSON, with the properties named in <paramref name="last"/> at the end.
    /// The order matters to a deserializer that ignores case, but it does not affect <see cref="Properties"/>.
    /// </summary>
    public byte[] ToText(HashSet<string> last)
    {
        var ordered = Properties.Entries.ToArray().OrderBy(property => last.Contains(property.Key));
        var members = ordered.SelectMany(property => JsonText.Write(Literal.Map.Of((property.Key, property.Value)))[1..^1].Append((byte)','));
        return [.. "{"u8, .. members.SkipLast(1), .. "}"u8];
    }

    /// <summary>Returns the properties of <see cref="Additions"/>, each with the number to start from if the item lacks it.</summary>
    public Literal.Map StartValues() => Literal.Map.FromPairs([.. Additions.Select(each => KeyValuePair.Create(each.Property, (Literal)(double)each.Start))]);

    /// <summary>Returns a copy with other properties.</summary>
    public StoredItem With(Literal.Map other) => new(Key, Itself, other) { Additions = Additions };

    /// <summary>Returns a copy that adds an amount to a property instead of setting it. A missing property counts as <paramref name="start"/>.</summary>
    public StoredItem Adding(string property, decimal amount, decimal start = 0) =>
        new(Key, Itself, Properties.Without(property)) { Additions = [.. Additions, new(property, amount, start)] };

    /// <summary>Returns a copy with the given version.</summary>
    public StoredItem WithVersion(string version)
    {
        var copy = (StoredItem)MemberwiseClone();
        copy.Version = version;
        return copy;
    }

    /// <summary>Returns a copy that is marked as a complete item instead of an edit, so that it inherits no properties of a removed item.</summary>
    /// <remarks>The mark travels in <see cref="Version"/>, which writes do not use.</remarks>
    /// <param name="replacesAll">True if the item inherits no properties of an existing item either.</param>
    public StoredItem AsComplete(bool replacesAll) => WithVersion(replacesAll ? ReplacingMark : CompleteMark);

    /// <summary>True for a result of <see cref="AsComplete"/>.</summary>
    public bool IsComplete => Version is CompleteMark or ReplacingMark;

    /// <summary>Returns whether writing this item removes the stored properties that it lacks. See <see cref="AsComplete"/>.</summary>
    public bool RemovesOthers(bool exists) => Version == ReplacingMark || (Version == CompleteMark && !exists);

    /// <inheritdoc cref="ItemLayout.Field"/>
    public static string Field(string key, string property) => ItemLayout.Field(key, property);

    /// <inheritdoc cref="ItemLayout.ParseField"/>
    public static (string? Key, string Property) Of(string field) => ItemLayout.ParseField(field);

    /// <summary>Returns a new random key.</summary>
    public static string NewKey() => KeyFrom(RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>Returns new random keys in ordinal order.</summary>
    public static string[] NewSortedKeys(int count)
    {
        byte[] random = RandomNumberGenerator.GetBytes(count * KeyBytes);
        string[] keys = new string[count];
        for (int i = 0; i < count; i++) keys[i] = KeyFrom(random.AsSpan(i * KeyBytes, KeyBytes));
        Array.Sort(keys, string.CompareOrdinal);
        return keys;
    }

    // A group takes a key of digits alone for one that the app has chosen, such as a time.
    private static string KeyFrom(Span<byte> random)
    {
        while (true)
        {
            string key = Convert.ToHexStringLower(random);
            if (key.AsSpan().ContainsAnyExceptInRange('0', '9')) return key;
            RandomNumberGenerator.Fill(random);
        }
    }

    /// <summary>Returns the reason why a string cannot be a key, or null if it is a valid key.</summary>
    public static string? ValidateKey(string key)
    {
        if (key.Length is 0 or >= RecordPayloads.NameUnitsMax)
            return $"'{Reject.Excerpt(key)}' cannot be a key: 1 to {RecordPayloads.NameUnitsMax - 1} characters";
        if (Surrogates.FirstLone(key) >= 0)
            return $"'{Surrogates.Replace(Reject.Excerpt(key))}' cannot be a key: it has half a character, a surrogate without its partner";
        return null;
    }

    /// <summary>
    /// Returns a copy whose property names match the case of the stored names. For example, <c>Name</c> becomes <c>name</c>.
    /// A write then replaces the stored property instead of adding a second one.
    /// </summary>
    /// <remarks>
    /// The stored item may have both <c>Name</c> and <c>name</c>. The copy then writes the value to both, unless this item has its own value for each.
    /// </remarks>
    /// <param name="names">The property names that the stored item may have.</param>
    /// <param name="exists">Returns true if the stored item has a property with exactly this name.</param>
    public StoredItem SpelledAs(IEnumerable<string> names, Func<string, bool> exists)
    {
        var written = Properties;
        List<string> others = [.. names.Where(name => !written.Has(name))];
        if (others.Count == 0) return this;
        var spellings = others.ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
        var spelled = new List<KeyValuePair<string, Literal>>();
        foreach (var property in written.Entries)
        {
            string[] storedSpellings = [.. spellings[property.Key].Where(exists)];
            if (storedSpellings.Length == 0 || exists(property.Key)) spelled.Add(property);
            foreach (string name in storedSpellings) spelled.Add(new(name, property.Value));
        }
        return With(Literal.Map.FromPairs([.. spelled]));
    }

    /// <summary>
    /// Returns a copy that keeps the exact case of its property names when it is written.
    /// Normally a write of <c>Name</c> goes to a stored <c>name</c>.
    /// That would be wrong for case-sensitive writers, such as JavaScript code or a dictionary.
    /// </summary>
    /// <param name="old">The stored item. If this item writes <c>Name</c> and the stored item has only <c>name</c>, the copy removes <c>name</c>.</param>
    public StoredItem InOwnSpelling(StoredItem old)
    {
        var (written, storedProperties) = (Properties, old.Properties);
        var own = written.Entries.ToArray().ToLookup(property => property.Key, StringComparer.OrdinalIgnoreCase);
        KeyValuePair<string,
        Literal>[] others = [.. storedProperties.Entries.ToArray().Where(property => !written.Has(property.Key) && own.Contains(property.Key))
            .Select(property => own[property.Key].Any(each => storedProperties.Has(each.Key)) ? property : new(property.Key, ItemJson.Absent))];
        return others.Length == 0 ? this : With(Literal.Map.FromPairs([.. written.Entries, .. others]));
    }

    /// <summary>
    /// Builds the items of a map from its record fields. Use it only for a map in a space.
    /// For other maps use <see cref="MapMessages.Get"/>. Their field lists omit removed fields, so this method could return removed data.
    /// </summary>
    public static IEnumerable<StoredItem> From(IEnumerable<RecordField> fields) =>
        from item in fields.GroupBy(field => Of(field.Name).Key)
        where item.Key is not null
        let writes = item.ToDictionary(field => field.Name, field => field.Candidates, StringComparer.Ordinal)
        let changed = item.Select(field => Of(field.Name).Property).Where(name => name.Length > 0)
        let read = new ItemFields(field => writes.GetValueOrDefault(field, []), item.Key!, changed).Read()
        where read is not null
        select read;

    /// <summary>Returns true if a property has a value, and is not marked as absent.</summary>
    public static bool IsPresent(KeyValuePair<string, Literal> property) => !property.Value.Equals(ItemJson.Absent);

    /// <summary>Returns true if a property has the given value. A missing property equals <see cref="ItemJson.Absent"/>.</summary>
    public bool Has(string property, Literal value) => value.Equals(Properties[property] ?? ItemJson.Absent);

    /// <summary>Returns a copy that, when written, removes each of the given properties that this item lacks.</summary>
    public StoredItem WithoutOthers(IEnumerable<string> properties)
    {
        var missing = properties.Where(name => !Properties.Has(name));
        KeyValuePair<string, Literal>[] others = [.. missing.Select(name => KeyValuePair.Create(name, ItemJson.Absent))];
        return others.Length == 0 ? this : With(Literal.Map.FromPairs([.. Properties.Entries, .. others]));
    }

    private const int KeyBytes = 8;
    private const string CompleteMark = "complete", ReplacingMark = "replacing";
}
