using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>A saved row's id, and its primary key, by which it can be found while it is outside the scope.</summary>
internal sealed record RowIdentity(string Id, EntityKey Key)
{
    public static RowIdentity Of(RowTable table, EntityEntry row) => new(table.IdOf(row), EntityKey.Of(row));
}
