using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A foreign key to the primary key of a synced table.</summary>
/// <param name="ForeignKey">The foreign key in the model.</param>
/// <param name="Target">The table that it refers to.</param>
/// <param name="Parts">Its columns, in the order of the target's key.</param>
internal sealed record RowReference(IForeignKey ForeignKey, RowTable Target, IReadOnlyList<ColumnPath> Parts)
{
    public bool IsComposite => Parts.Count > 1;

    /// <summary>Returns the id of the row that the parts' values refer to, or null if one of them is null.</summary>
    public string? IdOf(object?[] parts) => Array.Exists(parts, part => part is null) ? null : Target.Ids.Join(parts);

    public string? IdIn(EntityEntry row) => IdOf([.. Parts.Select(part => part.ValueIn(row))]);
}
