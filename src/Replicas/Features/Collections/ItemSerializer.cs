using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Actors.Collections;

/// <summary>Values of an app's type as literals, by System.Text.Json.</summary>
/// <remarks>
/// An item that an earlier version of the app wrote may lack properties, and has those that are gone since: neither is an error. Names of enum
/// members are kept, not their numbers. A value that does not read back as it was written is refused, by the name of the property.
/// </remarks>
internal sealed partial class ItemSerializer<T> where T : notnull
{
    private readonly JsonTypeInfo<T> _type;
    private readonly Dictionary<string, IReadOnlyList<string>> _formerNames = new(StringComparer.Ordinal);
    private readonly HashSet<string> _derived = new(StringComparer.Ordinal);   // can only be read: worked out from the others

    /// <param name="known">What a source generator has made for the type; null to look at it by reflection.</param>
    public ItemSerializer(JsonTypeInfo<T>? known = null)
    {
        _type = ItemOptions.Of(known);
        _version = VersionProperty.Of(_type);
        if (_version is not null) _derived.Add(_version.Name);
        foreach (var property in _type.Properties)
        {
            // In the parentheses of a record an attribute is the parameter's.
            foreach (var at in (ReadOnlySpan<ICustomAttributeProvider?>)[property.AttributeProvider, property.AssociatedParameter?.AttributeProvider])
            {
                if (at?.GetCustomAttributes(typeof(FormerNamesAttribute), true) is not [FormerNamesAttribute former, ..]) continue;
                _formerNames[property.Name] = former.Names;
            }
            if (!_type.Options.PropertyNameCaseInsensitive) _formerNames.TryAdd(property.Name, []);
            bool isReadOnly = property is { Set: null, AssociatedParameter: null, IsExtensionData: false };
            if (isReadOnly && _type.Options.GetTypeInfo(property.PropertyType).Kind is JsonTypeInfoKind.None or JsonTypeInfoKind.Object)
                _derived.Add(property.Name);
        }
    }

    /// <summary>Where values of the type, or of its properties, have several spellings.</summary>
    public ValuePatterns Patterns => field ??= new(_type.Options);

    /// <summary>The names that the type's properties have in JSON.</summary>
    public IEnumerable<string> Names => _type.Properties.Select(p => p.Name).Where(name => name != VersionName);

    /// <summary>The type of a property, without that it may be null; null where a converter decides what its JSON is, or there is no such property.</summary>
    public Type? TypeOf(string property)
    {
        var type = _type.Kind == JsonTypeInfoKind.Dictionary
            ? _type.ElementType
            : _type.Properties.FirstOrDefault(p => p.Name == property && p.CustomConverter is null)?.PropertyType;
        return type is null ? null : Nullable.GetUnderlyingType(type) ?? type;
    }

    /// <summary>Whether an item is all that it names, as a dictionary is; a property that a type does not have is left as it is.</summary>
    public bool IsWhole => _type.Kind != JsonTypeInfoKind.Object;

    /// <summary>Whether two names that differ in case alone are two properties: to a dictionary, and to a type that has two such.</summary>
    public bool TellsCaseApart => IsWhole || !_type.Options.PropertyNameCaseInsensitive;

    /// <summary>A value as one literal.</summary>
    public Literal Write(T value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var written = ToLiteral(value);
        if (!written.Equals(Again(() => Read(written)))) throw ItemJson.Refused(typeof(T).Name, Differs);
        return PayloadValue.IsSmall(written) ? written : throw ItemJson.Refused(typeof(T).Name, TooLong);
    }

    /// <summary>A value as the app sees it, with what it works out; to be shown, and not stored.</summary>
    public Literal ToLiteral(T value)
    {
        try
        {
            return ItemJson.Read(JsonSerializer.SerializeToElement(value, _type), typeof(T).Name);
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException or InvalidOperationException)
        {
            string where = failure is JsonException { Path: ['$', '.', .. var path] } ? $".{path}" : "";
            throw ItemJson.Refused(typeof(T).Name + where, failure.Message.Split(" Path: ")[0]);
        }
    }

    /// <summary>A value as an item of a map: an object by its properties, anything else whole.</summary>
    /// <exception cref="HhsException">It cannot be kept as it is; the message names the property, or the key.</exception>
    public StoredItem Write(string key, T value) => WithCheckedCounters(WriteAnyNumbers(key, value));

    /// <summary>The same, whatever its counters hold: a peer may have written a number beyond their limits.</summary>
    public StoredItem WriteAnyNumbers(string key, T value)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(value);
        if (StoredItem.WhyNoKey(key) is { } why) throw new HhsException(new(Model.RejectCode.InvalidOperation, why));
        var written = ToLiteral(value);
        if (written is not Literal.Map map) return new(key, Write(value), Literal.Map.Empty);
        var again = Again(() => Read(new StoredItem(key, true, map))) as Literal.Map ?? Literal.Map.Empty;
        var properties = new List<KeyValuePair<string, Literal>>(map.Count);
        foreach (var (name, literal) in map.Entries)
        {
            Check(key, name, literal, again);
            if (!_derived.Contains(name)) properties.Add(new(name, literal));
        }
        // What the type's options leave out, such as a null, is not what was there before.
        foreach (var property in StoredProperties)
            if (!map.Has(property.Name)) properties.Add(new(property.Name, ItemJson.Absent));
        return new(key, true, Literal.Map.FromPairs([.. properties]));
    }

    /// <summary>A value that one literal was made of.</summary>
    /// <exception cref="HhsException">It is none.</exception>
    public T Read(Literal literal) => Read("a value", literal);

    /// <summary>An item of a map.</summary>
    /// <exception cref="HhsException">It cannot be read as one; the message says which it is, and why.</exception>
    public T Read(StoredItem item)
    {
        string what = $"item '{item.Key}'";
        bool hasProperties = item.Itself is Literal.Boolean { Value: true } && _type.Kind != JsonTypeInfoKind.Enumerable && typeof(T) != typeof(bool);
        if (!hasProperties) return Read(what, item.Itself!);
        if (_formerNames.Count > 0 && Renamed(item.Properties) is { } renamed) return Read(what, WithVersion(JsonText.Write(renamed), item.Version));
        return Read(what, WithVersion(item.Text, item.Version));
    }

    /// <summary>The same for who goes on with the others.</summary>
    public bool TryRead(StoredItem item, [NotNullWhen(true)] out T? value, out string why) => Try(() => Read(item), out value, out why);

    /// <summary>The same for who goes on with the others.</summary>
    public bool TryRead(Literal literal, [NotNullWhen(true)] out T? value, out string why) => Try(() => Read(literal), out value, out why);

    public T? ReadOrDefault(Literal literal) => TryRead(literal, out var value, out _) ? value : default;

    /// <summary>The names that items have a property under, the present one first, and what makes a literal of its value.</summary>
    /// <exception cref="ArgumentException">The expression names no property of the type.</exception>
    public (IReadOnlyList<string> Names, Func<TValue, Literal> Write) Property<TValue>(Expression<Func<T, TValue>> property)
    {
        var found = Given.NotNull(property).Body is MemberExpression { Member: var member, Expression: ParameterExpression }
            ? _type.Properties.FirstOrDefault(p => p.AttributeProvider is MemberInfo own && own.Name == member.Name && !_derived.Contains(p.Name))
            : null;
        if (found is null)
            throw new ArgumentException("name a property that is stored: todo => todo.Done. For other conditions look through all items", nameof(property));
        var options = ItemOptions.ForValueOf(found);
        return ([found.Name, .. _formerNames.GetValueOrDefault(found.Name, [])], ToLiteral);

        Literal ToLiteral(TValue value) =>
            ItemJson.Read(JsonSerializer.SerializeToElement(value, options.GetTypeInfo(typeof(TValue))), $"{typeof(T).Name}.{found.Name}");
    }

    /// <summary>The pattern of a property's value, see <see cref="ValuePatterns"/>; null where the property has a converter of its own.</summary>
    public Literal? PatternOf<TValue>(string property, TValue value, Literal written) => TypeOf(property) is null ? null : Patterns.Of(value, written);

    private JsonTypeInfo<T> TypeForReading => field ??= InitializerDefaults.ForReading(_type);

    private static void Check(string key, string name, Literal value, Literal.Map again)
    {
        string path = $"{typeof(T).Name}.{name}";
        if (name.Length == 0 || name.Contains('/', StringComparison.Ordinal)) throw ItemJson.Refused(path, "its name is empty or has a '/'");
        const int UnitsMax = Model.Types.Record.RecordPayloads.NameUnitsMax;
        if (StoredItem.Field(key, name).Length > UnitsMax)
            throw ItemJson.Refused($"{path} of '{key}'", $"key and name have more than {UnitsMax - 1} characters together");
        if (!value.Equals(again[name])) throw ItemJson.Refused(path, Differs);
        if (!PayloadValue.IsSmall(value)) throw ItemJson.Refused(path, TooLong);
    }

    private T Read(string what, Literal stored) => Read(what, JsonText.Write(stored is Literal.Map map && Renamed(map) is { } renamed ? renamed : stored));

    private T Read(string what, ReadOnlySpan<byte> stored)
    {
        try
        {
            return JsonSerializer.Deserialize(ItemJson.Write(stored), TypeForReading) ?? throw new JsonException("it is null");
        }
        // Whatever the type's own code makes of what somebody else wrote.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            string where = failure is JsonException { Path: ['$', '.', .. var path] } ? path : "";
            string place = where.Length > 0 ? $"{where}: " : "";
            string why = WhyNot(where, stored) ?? failure.Message.Split(" Path: ")[0];
            throw new HhsException(new(Model.RejectCode.Malformed, $"{what} cannot be read as {typeof(T).Name}: {place}{why}"));
        }
    }

    // .NET names the type of the item, and not the value.
    private string? WhyNot(string property, ReadOnlySpan<byte> stored)
    {
        if (TypeOf(property) is not { } type) return null;
        var item = JsonElement.Parse(ItemJson.Write(stored));   // it may have the version twice, on which a JsonObject throws
        if (item.ValueKind != JsonValueKind.Object || !item.TryGetProperty(property, out var value)) return null;
        return $"'{Model.Reject.Excerpt(value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText())}' is no {type.Name}";
    }

    // With the present names beside the former ones; null where there is nothing to rename.
    private Literal.Map? Renamed(Literal.Map properties)
    {
        var renamed = properties;
        foreach (var (name, former) in _formerNames)
        {
            string? stored = Stored(properties, name);
            if (stored == name) continue;
            stored ??= former.Select(old => Stored(properties, old)).FirstOrDefault(old => old is not null);
            if (stored is not null) renamed = renamed.With(name, properties[stored]!);
        }
        return renamed == properties ? null : renamed;
    }

    // How a name is spelled there; what is another property's own name is not this one's.
    private string? Stored(Literal.Map properties, string name)
    {
        if (properties.Has(name)) return name;
        return properties.Entries.ToArray()
            .Select(property => property.Key)
            .LastOrDefault(other => other.Equals(name, StringComparison.OrdinalIgnoreCase) && _type.Properties.All(property => property.Name != other));
    }

    private static bool Try(Func<T> read, [NotNullWhen(true)] out T? value, out string why)
    {
        (value, why) = (default, "");
        try
        {
            value = read();
            return true;
        }
        catch (HhsException unreadable)
        {
            why = unreadable.Message;
            return false;
        }
    }

    private Literal? Again(Func<T> read)
    {
        try
        {
            return ToLiteral(read());
        }
        catch (HhsException unreadable)
        {
            throw ItemJson.Refused(typeof(T).Name, unreadable.Message);
        }
    }

    private const string Differs = "what is read back differs. Give it properties that can be set, or a JsonConverter";
    private static string TooLong => $"it has more than {PayloadValue.BytesMaxText} bytes of JSON. Keep its parts as items, or a file beside it";
}
