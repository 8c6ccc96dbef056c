using System.Text.Json;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A synced column.</summary>
/// <param name="Path">The column in the model.</param>
/// <param name="Name">The name on devices as it was declared, which messages for users have.</param>
/// <param name="Format">Converts the column's values. A reference travels as an item's key instead, which <see cref="KeyStore"/> translates.</param>
/// <param name="Reference">The foreign key that travels in this column, or null. If it is composite, the column's value is the id of its parent.</param>
/// <param name="CanSetOnAdd">True if a device's new row may set the column.</param>
/// <param name="CanEdit">True if a device may change the column.</param>
/// <param name="Merge">The app's merge of two edits, or null.</param>
internal sealed record RowColumn(
    ColumnPath Path, string Name, ValueFormat Format, RowReference? Reference, bool CanSetOnAdd, bool CanEdit, MergeFunction? Merge)
{
    public IProperty Property => Path.Property;

    /// <summary>The table that the column refers to, or null if it is no reference to a synced table.</summary>
    public RowTable? Target => Reference?.Target;

    /// <summary>True for the plain value of a foreign key, or of a part of one, that travels in another column. Only that reference can set it.</summary>
    public bool FollowsReference { get; init; }

    /// <summary>The name in an item.</summary>
    public string JsonName { get; } = JsonNameOf(Name);

    public static string JsonNameOf(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);

    /// <summary>The properties that a value of the column can set.</summary>
    public IReadOnlyList<ColumnPath> Parts => Reference is { IsComposite: true } ? Reference.Parts : [Path];

    /// <summary>Returns the value of each of the <see cref="Parts"/>, by its path. A null sets only the column's own property.</summary>
    public IEnumerable<(string Path, object? Value)> Split(object? value) => Reference is { IsComposite: true } && value is string id
        ? Parts.Zip(Reference.Target.Ids.Split(id)!, (part, each) => (part.Name, (object?)each))
        : [(Path.Name, RowCopy.SnapshotOf(Property, value))];

    /// <summary>Returns the column's present value, which a later change of the row does not reach.</summary>
    public object? ValueIn(EntityEntry row) => Reference is { IsComposite: true } ? Reference.IdIn(row) : RowCopy.SnapshotOf(Property, Path.ValueIn(row));
}
