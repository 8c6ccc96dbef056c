using System.Collections.Concurrent;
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
        var read = PropertyMethods.GetOrAdd(property.ClrType, type => PropertyMethod.MakeGenericMethod(type));
        return Expression.Call(read, boxed, Expression.Constant(property.Name));
    }

    /// <summary>Compares two values, also if their type has no operator for that.</summary>
    public static Expression AreEqual(Expression left, Expression right) => left.Type == typeof(string) && right.Type == typeof(string)
        ? Expression.Equal(left, right)
        : Expression.Call(EqualsMethod, Box(left), Box(right));

    /// <summary>Tests each column of a row's key against a list. So with several columns, it also holds for other combinations of the values.</summary>
    public static Expression HasKey(Expression row, IEnumerable<IProperty> columns, IReadOnlyList<object?[]> keys) =>
        columns.Select((column, index) => IsIn(Read(row, column), keys.Select(key => key[index]))).Aggregate(Expression.AndAlso);

    /// <summary>Tests a column against a list of values of its type.</summary>
    public static Expression IsIn(Expression column, IEnumerable<object?> values) =>
        IsInFactories.GetOrAdd(column.Type, type => IsInMethod.MakeGenericMethod(type).CreateDelegate<IsInFactory>())(column, values);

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

    /// <summary>Returns the rows of one of the package's tables whose column has one of the hashes.</summary>
    public static IQueryable<T> WhereIn<T>(this IQueryable<T> rows, Expression<Func<T, Guid>> column, IEnumerable<Guid> hashes) =>
        rows.Where(Expression.Lambda<Func<T, bool>>(IsIn(column.Body, hashes.Cast<object>()), column.Parameters));

    private static Expression Box(Expression value) => value.Type == typeof(object) ? value : Expression.Convert(value, typeof(object));

    private static Expression CreateIsIn<T>(Expression column, IEnumerable<object?> values)
    {
        // EF Core makes a parameter of a captured variable, so it compiles the query only once. But with a list, it generates the SQL for each call.
        List<T> ids = [.. values.Distinct().Cast<T>()];
        if (ids is [{ } id] && HasOperator(id))
        {
            Expression<Func<T>> one = () => id;
            return Expression.Equal(column, one.Body);
        }
        Expression<Func<List<T>>> all = () => ids;
        return Expression.Call(all.Body, nameof(ids.Contains), null, column);
    }

    private static bool HasOperator(object value) => value is string or Guid || value.GetType().IsPrimitive;

    private delegate Expression IsInFactory(Expression column, IEnumerable<object?> values);

    private static readonly MethodInfo EqualsMethod = typeof(object).GetMethod(nameof(Equals), [typeof(object), typeof(object)])!;
    private static readonly MethodInfo PropertyMethod = typeof(EF).GetMethod(nameof(EF.Property))!;
    private static readonly MethodInfo IsInMethod = typeof(QueryParts).GetMethod(nameof(CreateIsIn), BindingFlags.Static | BindingFlags.NonPublic)!;
    private static readonly ConcurrentDictionary<Type, MethodInfo> PropertyMethods = new();
    private static readonly ConcurrentDictionary<Type, IsInFactory> IsInFactories = new();
}
