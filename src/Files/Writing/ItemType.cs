using Hhs.Actors.Collections;
using Hhs.Files.Spelling;
using Hhs.Model.Json;

namespace Hhs.Files.Writing;

/// <summary>An app's own type for the items of a map or log.</summary>
/// <param name="Properties">The names of their properties in JSON.</param>
/// <param name="TypeOf">The type of a property; null where that does not say what its JSON is.</param>
/// <param name="WhyNot">Why a value is none; null where it is one.</param>
internal sealed record ItemType(IReadOnlyList<string> Properties, Func<string, Type?> TypeOf, Func<Literal, string?> WhyNot)
{
    private readonly PropertyNames _names = new(Properties);

    public static ItemType Of<T>(ItemSerializer<T> format) where T : notnull =>
        new([.. format.Names], format.TypeOf, value => format.TryRead(value, out _, out string why) ? null : why);

    /// <summary>What the cells of a column have to be: a telephone number is a text, though it may look like a number.</summary>
    public CellText.Kind? KindOf(string column) => TypeOf(_names.Nearest(column) ?? column) is not { IsEnum: false } type ? null : Type.GetTypeCode(type) switch
    {
        TypeCode.String or TypeCode.Char => CellText.Kind.Word,
        TypeCode.Boolean => CellText.Kind.Boolean,
        TypeCode.DateTime => CellText.Kind.Date,
        >= TypeCode.SByte and <= TypeCode.Decimal => CellText.Kind.Number,
        _ => type == typeof(DateOnly) || type == typeof(DateTimeOffset) ? CellText.Kind.Date : null,
    };
}
