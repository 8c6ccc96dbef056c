using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Builds the parts of queries for columns that are known only from the model.</summary>
internal static class QueryParts
{
    public static IQueryable<T> SetOf<T>(DbContext db, IEntityType entity) where T : class => entity.HasSharedClrType ? db.Set<T>(entity.Name) : db.Set<T>();

    public static Expression Read(Expression owner, IPropertyBase property)
    {
        var boxed = owner.Type.IsValueType ? Box(owner) : owner;
        return Expression.Call(typeof(EF), nameof(EF.Property), [property.ClrType], boxed, Expression.Constant(property.Name));
    }

    /// <summary>Compares two values, also if their type has no operator for that.</summary>
    public static Expression AreEqual(Expression left, Expression right) => left.Type == typeof(string) && right.Type == typeof(string)
        ? Expression.Equal(left, right)
        : Expression.Call(EqualsMethod, Box(left), Box(right));

    /// <summary>Tests each column of a row's key against a list. So with several columns, it also holds for other combinations of the values.</summary>
    public static Expression HasKey(Expression row, IEnumerable<IProperty> columns, IReadOnlyList<object?[]> keys) =>
        columns.Select((column, index) => IsIn(Read(row, column), keys.Select(key => key[index]))).Aggregate(Expression.AndAlso);

    /// <summary>Builds <c>row => new object[] { ... }</c>.</summary>
    public static Expression<Func<T, object?[]>> ArrayOf<T>(Func<Expression, IEnumerable<Expression>> values)
    {
        var row = Expression.Parameter(typeof(T), "row");
        return Expression.Lambda<Func<T, object?[]>>(Expression.NewArrayInit(typeof(object), values(row).Select(Box)), row);
    }

    public static IQueryable<T> Where<T>(IQueryable<T> rows, Func<Expression, Expression> condition)
    {
        var row = Expression.Parameter(typeof(T), "row");
        return rows.Where(Expression.Lambda<Func<T, bool>>(condition(row), row));
    }

    private static Expression Box(Expression value) => value.Type == typeof(object) ? value : Expression.Convert(value, typeof(object));

    private static Expression IsIn(Expression column, IEnumerable<object?> values) =>
        (Expression)ContainsMethod.MakeGenericMethod(column.Type).Invoke(null, [column, values])!;

    // EF Core makes a parameter of a captured variable, so it compiles the query only once.
    private static MethodCallExpression Contains<T>(Expression column, IEnumerable<object?> values)
    {
        List<T> ids = [.. values.Distinct().Cast<T>()];
        Expression<Func<List<T>>> captured = () => ids;
        return Expression.Call(captured.Body, nameof(ids.Contains), null, column);
    }

    private static readonly MethodInfo EqualsMethod = typeof(object).GetMethod(nameof(Equals), [typeof(object), typeof(object)])!;
    private static readonly MethodInfo ContainsMethod = typeof(QueryParts).GetMethod(nameof(Contains), BindingFlags.Static | BindingFlags.NonPublic)!;
}
