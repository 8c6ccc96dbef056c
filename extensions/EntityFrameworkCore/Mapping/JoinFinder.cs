using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds out whether a query chooses other rows by the value of one column, as a join does.</summary>
/// <remarks>
/// Such a column is a reference that the model does not declare. A device that sets it could bring any row into its scope, also a future one.
/// A use is harmless if it filters or sorts the column's own row, tests a range, or is the scope. Any other use counts as a join.
/// </remarks>
internal sealed class JoinFinder : ExpressionVisitor
{
    private readonly Type _entity;
    private readonly string _column;
    private readonly Stack<Expression> _path = new();
    private bool _isJoined;
    private int _sources;

    private JoinFinder(Type entity, string column) => (_entity, _column) = (entity, column);

    /// <summary>Returns true if a device could get other rows of <paramref name="queried"/> by setting a column of <paramref name="table"/>.</summary>
    public static bool ChoosesRows(RowTable table, RowColumn column, RowTable queried, DbContext db)
    {
        // A declared reference is checked at each write, and a foreign key's constraint keeps rows from referring to a key before it exists.
        if (column.Target is not null || (column.Property == table.Key && table.EntityType.GetReferencingForeignKeys().Any())) return false;
        var finder = new JoinFinder(table.Definition.ClrType, column.Name);
        finder.Visit(queried.Definition.Query(db).Expression);
        // In the table's own query, a join only moves the written row, unless the query reads the table twice.
        return finder._isJoined && (queried != table || finder._sources > 1);
    }

    public override Expression? Visit(Expression? node)
    {
        if (node is null) return null;
        if (CapturedQueryIn(node) is { } captured) Visit(captured.Expression);
        else if (IsSource(node)) _sources++;
        if (OwnerOfColumn(node) is { } owner) _isJoined |= !IsHarmless(node, owner);
        _path.Push(node);
        base.Visit(node);
        _path.Pop();
        return node;
    }

    private bool IsSource(Expression node) => node switch
    {
        QueryRootExpression root => IsEntity(root.ElementType),
        MemberExpression or MethodCallExpression { Method.Name: nameof(DbContext.Set) } => node.Type.GenericTypeArguments is [var element] && IsEntity(element),
        _ => false,
    };

    private Expression? OwnerOfColumn(Expression node) => node switch
    {
        MemberExpression { Expression: { } owner } member when member.Member.Name == _column && IsEntity(owner.Type) => owner,
        MethodCallExpression { Method.Name: nameof(EF.Property), Arguments: [var owner, ConstantExpression name] }
            when _column.Equals(name.Value) && IsEntity(owner.Type) => owner,
        _ => null,
    };

    private bool IsEntity(Type type) => type != typeof(object) && (type.IsAssignableFrom(_entity) || _entity.IsAssignableFrom(type));

    // The nearest condition, lambda or Row.For around the column decides.
    private bool IsHarmless(Expression column, Expression owner)
    {
        Expression[] path = [column, .. _path];
        foreach (var (index, node) in path.Index())
        {
            if (node is MethodCallExpression call && call.Method.DeclaringType == typeof(Row)) return true;
            if (node is LambdaExpression) return path.Skip(index).OfType<MethodCallExpression>().Take(1).Any(IsSorting);
            if (node.Type == typeof(bool)) return IsRange(node) || !OtherRowFinder.FindsAny(node, owner);
        }
        return false;
    }

    private static bool IsSorting(MethodCallExpression call) => call.Method.Name is "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending";

    private static bool IsRange(Expression node) =>
        node.NodeType is ExpressionType.LessThan or ExpressionType.LessThanOrEqual or ExpressionType.GreaterThan or ExpressionType.GreaterThanOrEqual;

    // A query can use another query that the app keeps in a local variable.
    private static IQueryable? CapturedQueryIn(Expression node) =>
        node is MemberExpression { Expression: ConstantExpression closure, Member: FieldInfo variable } ? variable.GetValue(closure.Value) as IQueryable : null;

    /// <summary>Finds the parts of a condition that read something other than one row.</summary>
    private sealed class OtherRowFinder(Expression row) : ExpressionVisitor
    {
        private bool _isFound;

        public static bool FindsAny(Expression condition, Expression row)
        {
            var finder = new OtherRowFinder(row);
            finder.Visit(condition);
            return finder._isFound;
        }

        public override Expression? Visit(Expression? node)
        {
            if (node is null || ExpressionEqualityComparer.Instance.Equals(node, row)) return node;
            _isFound |= node is ParameterExpression || node.Type.IsAssignableTo(typeof(IQueryable));
            return base.Visit(node);
        }
    }
}
