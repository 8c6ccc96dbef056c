using System.Linq.Expressions;
using System.Security.Claims;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>A device's new row, before its entity is created.</summary>
public sealed class RowAddition<TDb, TScope, TEntity> where TDb : DbContext where TScope : notnull where TEntity : class
{
    private readonly CreateCall _call;

    internal RowAddition(CreateCall call) => _call = call;

    /// <summary>The context that will save the row. Its queries run in the write's transaction, and show the rows that it has saved so far.</summary>
    public TDb Db => (TDb)_call.Session.Db;

    /// <summary>The scope to which the device has written.</summary>
    public TScope Scope => (TScope)_call.Scope;

    /// <summary>The user who wrote, with the claims of the device's latest login.</summary>
    public ClaimsPrincipal User => _call.User;

    /// <summary>The services of this write.</summary>
    public IServiceProvider Services => _call.Session.Services;

    /// <summary>Is cancelled when the write takes too long, or the host stops.</summary>
    public CancellationToken CancellationToken => _call.Cancel;

    /// <summary>Returns the value that the device has written, or the type's default if it has written none. A reference gives its row's id.</summary>
    /// <param name="column">A column that a new row may set, such as <c>o => o.CustomerId</c>.</param>
    /// <exception cref="InvalidOperationException">Devices cannot set the column.</exception>
    public TValue Value<TValue>(Expression<Func<TEntity, TValue>> column) => _call.ValueOf(ColumnNames.OfOne(column)) is { } value ? (TValue)value : default!;
}
