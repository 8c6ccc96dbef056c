using System.Security.Claims;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The declarations of one <c>AddRows</c>, without their type parameters. They are not checked against the model yet.</summary>
/// <param name="Family">The family's name.</param>
/// <param name="ContextType">The app's context.</param>
/// <param name="ScopeFormat">The spelling of the scopes.</param>
/// <param name="CreateByFactory">Creates a context with the app's factory. Returns null if the app has none.</param>
internal sealed record RowsDefinition(string Family, Type ContextType, IdFormat ScopeFormat, Func<IServiceProvider, DbContext?> CreateByFactory)
{
    public List<TableDefinition> Tables { get; } = [];

    public TimeSpan CompareEvery { get; set; } = TimeSpan.FromSeconds(30);

    public TimeSpan ForgetHistoryEvery { get; set; } = TimeSpan.FromDays(7);

    public TimeSpan KeepReceipts { get; set; } = TimeSpan.FromDays(90);

    public Func<DbUpdateException, string?>? Explain { get; set; }

    public List<Func<BatchCall, Task<string?>>> Rules { get; } = [];

    public List<Func<BatchCall, Task>> AfterCommit { get; } = [];
}

/// <summary>The declarations of one table. The sets name columns by their paths, and scopes have their declared type.</summary>
internal sealed record TableDefinition(string Name, Type ClrType, Func<DbContext, IQueryable> Query, IReadOnlyList<DeclaredColumn> Columns)
{
    /// <summary>The many-to-many relation whose links are the rows, or null.</summary>
    public DeclaredRelation? Relation { get; init; }

    public Func<CreateCall, Task<object>>? Create { get; set; }

    /// <summary>False if <see cref="Create"/> takes only the scope.</summary>
    public bool CreateReadsValues { get; set; }

    public HashSet<string> Addable { get; } = [];

    public HashSet<string> Editable { get; } = [];

    public Dictionary<string, Action<object, object?>> Setters { get; } = [];

    public bool CanDelete { get; set; }

    /// <summary>The columns that earlier apps still write, by their names in an item.</summary>
    public HashSet<string> Dropped { get; } = [];

    /// <summary>The foreign keys that devices get as their values, although their parents may have tables.</summary>
    public HashSet<DeclaredColumn> PlainValues { get; } = [];

    public Dictionary<string, MergeFunction> Merges { get; } = [];

    public List<Func<RuleCall, object, Task<string?>>> Rules { get; } = [];
}

/// <summary>A collection of an entity, as <c>Links</c> names it.</summary>
internal sealed record DeclaredRelation(Type Owner, string Name);

/// <summary>The app's merge of two edits. All values have the column's C# type.</summary>
internal delegate object? MergeFunction(object? seen, object? stored, object? written);

/// <summary>The input of a table's rules. See <see cref="RowChange{TDb, TScope, TEntity}"/>.</summary>
internal sealed record RuleCall(DbSession Session, string Scope, ClaimsPrincipal User, object? Before, object? After, CancellationToken Cancel);

/// <summary>The input of a table's <c>create</c>. See <see cref="RowAddition{TDb, TScope, TEntity}"/>.</summary>
internal sealed record CreateCall(DbSession Session, object Scope, ClaimsPrincipal User, Func<string, object?> ValueOf, CancellationToken Cancel);

/// <summary>The input of the rules for a batch. See <see cref="RowBatch{TDb, TScope}"/>.</summary>
internal sealed record BatchCall(DbSession Session, object Scope, ClaimsPrincipal User, IReadOnlyList<BatchRow> Rows, CancellationToken Cancel);

/// <summary>A changed entity. A new one has no <paramref name="Before"/>, and a deleted one no <paramref name="After"/>.</summary>
internal sealed record BatchRow(object? Before, object? After);
