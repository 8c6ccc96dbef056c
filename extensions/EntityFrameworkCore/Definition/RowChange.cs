using System.Security.Claims;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>A device's change of one row, as a rule sees it before it is saved.</summary>
public sealed class RowChange<TDb, TScope, TEntity> where TDb : DbContext where TScope : notnull where TEntity : class
{
    /// <summary>The context that will save the change. Its queries run in the write's transaction.</summary>
    /// <remarks>They do not show this change yet. They show the earlier rows of a device's transaction, such as the row's new parent.</remarks>
    public required TDb Db { get; init; }

    /// <summary>The scope to which the device has written.</summary>
    public required TScope Scope { get; init; }

    /// <summary>The user who wrote, with the claims of the device's latest login.</summary>
    public required ClaimsPrincipal User { get; init; }

    /// <summary>A copy of the row as the table has it now, with its owned types but without related entities. Null for a new row.</summary>
    /// <remarks>Read its shadow properties with <c>Db.Entry</c>.</remarks>
    public TEntity? Before { get; init; }

    /// <summary>The tracked row with the device's values. Null for a deletion.</summary>
    public TEntity? After { get; init; }

    /// <summary>The services of this write.</summary>
    public required IServiceProvider Services { get; init; }

    /// <summary>Is cancelled when the write takes too long, or the host stops.</summary>
    public CancellationToken CancellationToken { get; init; }
}
