namespace Hhs.EntityFrameworkCore;

/// <summary>Assigns rows to scopes in the query of a table.</summary>
public static class Row
{
    /// <summary>Says that a scope gets a row. Call it in a query's <c>select</c>. A row can be in many scopes, and can be returned twice.</summary>
    /// <param name="scope">The scope's id, which the database must be able to compute. With null, no scope gets the row.</param>
    /// <param name="row">An entity of your model.</param>
    public static Row<TScope, TEntity> For<TScope, TEntity>(TScope? scope, TEntity? row) where TScope : notnull where TEntity : class =>
        throw OutsideOfQuery();

    /// <inheritdoc cref="For{TScope, TEntity}(TScope, TEntity)"/>
    public static Row<TScope, TEntity> For<TScope, TEntity>(TScope? scope, TEntity? row) where TScope : struct where TEntity : class =>
        throw OutsideOfQuery();

    private static InvalidOperationException OutsideOfQuery() => new("Row.For works only in the select of a query that is passed to Table");
}

/// <summary>A row in a scope, as the query of a table returns it. See <see cref="Row"/>.</summary>
public sealed class Row<TScope, TEntity> where TScope : notnull where TEntity : class
{
    internal Row()
    {
    }

    internal TScope Scope { get; init; } = default!;

    internal TEntity Entity { get; init; } = null!;
}
