using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>The item type of a map or log, as the app's class or a group's rules describe it.</summary>
/// <param name="Properties">The JSON names of the type's properties.</param>
/// <param name="TypeOf">Returns a property's .NET type. Returns null if the .NET type does not tell how the property is written as JSON.</param>
/// <param name="Validate">Returns the reason why a value is not a valid item, or null if it is valid.</param>
internal sealed record ItemType(IReadOnlyList<string> Properties, Func<string, Type?> TypeOf, Func<Literal, string?> Validate)
{
    private readonly PropertyNames _names = new(Properties);

    public static ItemType Of<T>(ItemSerializer<T> format) where T : notnull =>
        new([.. format.Names], format.TypeOf, value => format.TryRead(value, out _, out string why) ? null : why);

    /// <summary>Returns the app's type, with the app's function that completes an item.</summary>
    public static ItemType Of<T>(ItemSerializer<T> format, Func<T, T> complete) where T : notnull => Of(format) with
    {
        Complete = (change, value) =>
        {
            var item = format.Read(value);
            var (before, after) = (format.Write(change.Key, item), format.Write(change.Key, complete(item)));
            // The other properties stay as the file and the map have them, so that the row overwrites no more than it must.
            var computed = after.Properties.Entries.ToArray().Where(property => !before.Has(property.Key, property.Value));
            return new(change.Key, after.Itself, Literal.Map.FromPairs([.. change.Properties.Entries, .. computed]));
        },
    };

    /// <summary>Returns the type that a group's rules declare. The app's class, if it is known, must also be able to read each item.</summary>
    public static ItemType Of(IReadOnlyDictionary<string, FieldType> fields, ItemType? ofApp) =>
        new([.. fields.Keys], ofApp?.TypeOf ?? (_ => null), ofApp?.Validate ?? (_ => null)) { Fields = fields, Complete = ofApp?.Complete };

    /// <summary>Takes a row's change and the valid item that results from it, and adds the properties that the app computes. May be null.</summary>
    public Func<StoredItem, Literal, StoredItem>? Complete { get; private init; }

    /// <summary>
    /// Returns the cell type that is required by the property for this column, or null if any type may fit.
    /// For example, a string property requires text, so a telephone number is not converted to a number.
    /// </summary>
    public CellText.Kind? KindOf(string column)
    {
        string property = _names.Nearest(column) ?? column;
        var ofApp = KindOf(TypeOf(property));
        if (ofApp == CellText.Kind.Date || Fields?.GetValueOrDefault(property) is not { } declared) return ofApp;
        return declared.Kind switch
        {
            RuleKind.String when declared.Name == "string" => CellText.Kind.DateOrWord,
            RuleKind.Int or RuleKind.Decimal or RuleKind.Double => CellText.Kind.Number,
            RuleKind.Bool => CellText.Kind.Boolean,
            RuleKind.Time => CellText.Kind.Date,
            RuleKind.List or RuleKind.Map => CellText.Kind.Json,
            _ => CellText.Kind.Word,
        };
    }

    private IReadOnlyDictionary<string, FieldType>? Fields { get; init; }

    private static CellText.Kind? KindOf(Type? type) => type is not { IsEnum: false } ? null : Type.GetTypeCode(type) switch
    {
        TypeCode.String or TypeCode.Char => CellText.Kind.Word,
        TypeCode.Boolean => CellText.Kind.Boolean,
        TypeCode.DateTime => CellText.Kind.Date,
        >= TypeCode.SByte and <= TypeCode.Decimal => CellText.Kind.Number,
        _ => type == typeof(DateOnly) || type == typeof(DateTimeOffset) ? CellText.Kind.Date : null,
    };
}
