using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>A saved row's id, and the values of its primary key, by which it can be found while it is outside the scope.</summary>
internal sealed record RowIdentity(string Id, object?[] KeyValues)
{
    public static RowIdentity Of(RowTable table, EntityEntry row) =>
        new(table.IdOf(row), [.. row.Metadata.FindPrimaryKey()!.Properties.Select(property => row.Property(property).CurrentValue)]);
}
