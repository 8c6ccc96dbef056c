using System.Text.Json;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A synced column.</summary>
/// <param name="Property">The column in the model.</param>
/// <param name="Format">Converts the column's values. A reference travels as an item's key instead, which <see cref="KeyStore"/> translates.</param>
/// <param name="Target">The table that the column refers to, or null if it is no reference to a synced table.</param>
/// <param name="CanSetOnAdd">True if a device's new row may set the column.</param>
/// <param name="CanEdit">True if a device may change the column.</param>
/// <param name="Merge">The app's merge of two edits, or null.</param>
internal sealed record RowColumn(IProperty Property, ValueFormat Format, RowTable? Target, bool CanSetOnAdd, bool CanEdit, MergeFunction? Merge)
{
    /// <summary>The name in C#.</summary>
    public string Name => Property.Name;

    /// <summary>The name in an item.</summary>
    public string JsonName { get; } = JsonNameOf(Property.Name);

    public static string JsonNameOf(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);
}
