using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Description of the app's item type for a map or log.</summary>
/// <param name="Properties">The JSON names of the type's properties.</param>
/// <param name="TypeOf">Returns a property's .NET type. Returns null if the .NET type does not tell how the property is written as JSON.</param>
/// <param name="Validate">Returns the reason why a value is not a valid item, or null if it is valid.</param>
internal sealed record ItemType(IReadOnlyList<string> Properties, Func<string, Type?> TypeOf, Func<Literal, string?> Validate)
{
    private readonly PropertyNames _names = new(Properties);

    public static ItemType Of<T>(ItemSerializer<T> format) where T : notnull =>
        new([.. format.Names], format.TypeOf, value => format.TryRead(value, out _, out string why) ? null : why);

    /// <summary>
    /// Returns the cell type that is required by the app's property for this column, or null if any type may fit.
    /// For example, a string property requires text, so a telephone number is not converted to a number.
    /// </summary>
    public CellText.Kind? KindOf(string column) => TypeOf(_names.Nearest(column) ?? column) is not { IsEnum: false } type ? null : Type.GetTypeCode(type) switch
    {
        TypeCode.String or TypeCode.Char => CellText.Kind.Word,
        TypeCode.Boolean => CellText.Kind.Boolean,
        TypeCode.DateTime => CellText.Kind.Date,
        >= TypeCode.SByte and <= TypeCode.Decimal => CellText.Kind.Number,
        _ => type == typeof(DateOnly) || type == typeof(DateTimeOffset) ? CellText.Kind.Date : null,
    };
}
