using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Describes the class of a map's items, so that a page's queries can read stored JSON as C# does.</summary>
/// <remarks>
/// The schema is an array of classes, which refer to each other by index, because a class can contain itself.
/// The item's own class comes first, so the size limit leaves out nested properties first. Source: docs/protocol/login.md.
/// </remarks>
internal sealed class ItemSchemaWriter
{
    private readonly List<JsonTypeInfo> _classes;
    private readonly JsonSerializerOptions _forReading;
    private readonly Func<string, IReadOnlyList<string>> _formerNamesOf;
    private int _bytesLeft = LoginMessage.Schema.JsonBytesMax;

    private ItemSchemaWriter(JsonTypeInfo item, JsonSerializerOptions forReading, Func<string, IReadOnlyList<string>> formerNamesOf) =>
        (_classes, _forReading, _formerNamesOf) = ([item], forReading, formerNamesOf);

    /// <summary>Returns the schema as JSON. It is empty if System.Text.Json cannot handle the class, because pages can still sync such a map.</summary>
    /// <param name="type">Returns the JSON metadata of the item type, or null to use reflection.</param>
    public static string Write<T>(Func<JsonTypeInfo<T>?> type) where T : notnull
    {
        try
        {
            var serializer = new ItemSerializer<T>(type());
            return new ItemSchemaWriter(serializer.TypeInfo, serializer.TypeForReading.Options, serializer.FormerNamesOf).DescribeAll().ToString();
        }
        catch (Exception failure) when (failure is InvalidOperationException or NotSupportedException or HhsException)
        {
            return "[]";
        }
    }

    /// <summary>Returns the kind of a type that has no converter of the app, or null if its stored JSON is compared.</summary>
    /// <param name="type">The type, which may be nullable.</param>
    /// <param name="serialize">Returns the stored form of an enum's value.</param>
    public static Literal? KindOf(Type type, Func<object, Literal?> serialize) =>
        QueryExpressions.NonNullable(type) is { IsEnum: true } named ? NamesOf(named, serialize) : KindOf(QueryExpressions.NonNullable(type));

    private Literal.Array DescribeAll()
    {
        var described = new List<Literal>();
        // The list grows while its classes are described.
        while (described.Count < _classes.Count) described.Add(Describe(_classes[described.Count], isItem: described.Count == 0));
        return new([.. described]);
    }

    private Literal.Map Describe(JsonTypeInfo type, bool isItem)
    {
        var described = Literal.Map.Empty;
        if (type is { Kind: JsonTypeInfoKind.Dictionary, ElementType: { } element }) return Add(described, element, property: null, Literal.Map.Empty);

        Literal.Map[] samples = [.. Enumerable.Range(0, ItemSamples.Last + 1).Select(sample => ItemSamples.RecordOf(type, sample, null))];
        foreach (var property in PropertiesOf(type))
        {
            var facts = Literal.Map.Empty;
            if (DefaultOf(type, property, samples) is { } value) facts = facts.With("default", value);
            if (isItem && _formerNamesOf(property.Name) is { Count: > 0 } former)
                facts = facts.With("formerNames", new Literal.Array([.. former.Select(name => (Literal)name)]));
            described = Add(described, property.PropertyType, property, facts);
        }
        return described;
    }

    // Includes the properties of derived classes, except for a name that has several types.
    private static IEnumerable<JsonPropertyInfo> PropertiesOf(JsonTypeInfo type)
    {
        var derived = type.PolymorphismOptions?.DerivedTypes.SelectMany(each => type.Options.GetTypeInfo(each.DerivedType).Properties) ?? [];
        return type.Properties.Concat(derived)
            .Where(property => property is { Get: not null, IsExtensionData: false, Name: not AnyKey })
            .GroupBy(property => property.Name, StringComparer.Ordinal)
            .Where(namesakes => namesakes.DistinctBy(property => property.PropertyType).Count() == 1)
            .Select(namesakes => namesakes.First());
    }

    // The property is null for the values of a dictionary.
    private Literal.Map Add(Literal.Map described, Type declared, JsonPropertyInfo? property, Literal.Map facts)
    {
        var (name, type, options) = (property?.Name ?? AnyKey, QueryExpressions.NonNullable(declared), _classes[0].Options);
        // The JSON of an app's converter can mean anything.
        bool isConverted = property?.CustomConverter is not null || QueryProperty.HasConverter(declared, options);
        var kind = type.IsEnum || !isConverted ? KindOf(type, Serialize) : null;
        if (kind is not null) facts = facts.With("kind", kind);

        int bytes = JsonText.Write(Literal.Map.Of((name, facts))).Length + ClassReferenceBytes;
        if (bytes > _bytesLeft) return described;
        _bytesLeft -= bytes;
        if (!isConverted && options.GetTypeInfo(type) is { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary } nested)
            facts = facts.With("class", IndexOf(nested));
        return described.With(name, facts);

        Literal? Serialize(object value) => property is null ? ItemSamples.Serialize(declared, options, value) : ItemSamples.Serialize(property, value);
    }

    private int IndexOf(JsonTypeInfo type)
    {
        if (!_classes.Contains(type)) _classes.Add(type);
        return _classes.IndexOf(type);
    }

    private static Literal? KindOf(Type type) => TypedValues.KindOf(type) switch
    {
        ValueKind.Exact or ValueKind.Double or ValueKind.Single => (Literal)"number",
        ValueKind.DateTime or ValueKind.DateTimeOffset or ValueKind.DateOnly => "dateTime",
        ValueKind.TimeSpan => "time",
        ValueKind.Guid => "guid",
        _ when type == typeof(Int128) || type == typeof(UInt128) || type == typeof(Half) => "number",
        _ => null,
    };

    // Maps each stored name of an enum to its number. Returns null if a converter stores other values than names.
    private static Literal.Map? NamesOf(Type type, Func<object, Literal?> serialize)
    {
        var names = Literal.Map.Empty;
        foreach (var (declared, value) in Enum.GetNames(type).Zip(ItemSamples.ValuesOf(type)))
        {
            if (serialize(value) is not Literal.String stored) return null;
            string number = Convert.ToDecimal(value, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);
            names = names.With(stored.Value, number);
            // Of several names for one value, the serializer writes one, and reads all.
            if (!names.Has(declared) && Enum.GetName(type, value) != declared) names = names.With(declared, number);
        }
        return names;
    }

    // Returns the value that C# reads if the property is missing. Returns null for null, and for a value that is not constant.
    private Literal? DefaultOf(JsonTypeInfo type, JsonPropertyInfo property, Literal.Map[] samples)
    {
        if (property is { Set: null, AssociatedParameter: null }) return null;
        var values = new List<Literal?>();
        foreach (var sample in samples)
        {
            if (TryRead(type, property, sample.Without(property.Name), out object? value))
                values.Add(value is null || MayBeCurrentTime(value) ? null : ItemSamples.Serialize(property, value));
        }
        return values.Count > 1 && values.Distinct().Count() == 1 ? values[0] : null;
    }

    // All samples agree on a default such as DateTime.Today, although it changes later.
    private static bool MayBeCurrentTime(object value) =>
        value is DateTime { Ticks: > 0 } or DateTimeOffset { UtcTicks: > 0 } or DateOnly { DayNumber: > 0 };

    private bool TryRead(JsonTypeInfo type, JsonPropertyInfo property, Literal.Map sample, out object? value)
    {
        try
        {
            value = property.Get!(JsonSerializer.Deserialize(ItemJson.Write(JsonText.Write(sample)), _forReading.GetTypeInfo(type.Type))!);
            return true;
        }
        // The app's constructors and setters can throw any exception on a made-up item.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            value = null;
            return false;
        }
    }

    private const string AnyKey = "";
    private const int ClassReferenceBytes = 20;   // The most that "class", its index and an empty class add.
}
