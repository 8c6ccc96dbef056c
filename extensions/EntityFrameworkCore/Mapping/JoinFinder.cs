using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>How a query uses a column, from the safest to the most dangerous.</summary>
internal enum ColumnUse
{
    /// <summary>The query does not read the column, or filters or sorts the column's own row by it, or has it as the scope.</summary>
    Harmless,

    /// <summary>The column is a limit of a range for other rows, or is an alternative to a condition on them.</summary>
    Condition,

    /// <summary>Any other use.</summary>
    Join,
}

/// <summary>Finds out whether a query chooses other rows by the value of one column, as a join does.</summary>
/// <remarks>
/// Such a column is a reference that the model does not declare. A device that sets it could bring any row into its scope, also a future one.
/// </remarks>
internal sealed class JoinFinder : ExpressionVisitor
{
    private readonly Type _entity;
    private readonly string[] _names;
    private readonly Stack<Expression> _path = new();
    private ColumnUse _use;
    private int _sources;

    private JoinFinder(Type entity, string column) => (_entity, _names) = (entity, column.Split('.'));

    /// <summary>Returns how a device could get other rows of <paramref name="queried"/> by setting a column of <paramref name="table"/>.</summary>
    public static ColumnUse UseOf(RowTable table, RowColumn column, RowTable queried, DbContext db)
    {
        // A declared reference is checked at each write.
        if (column.Target is not null || (column.Property.IsPrimaryKey() && IsJoinedAsParent(table, queried, db))) return ColumnUse.Harmless;
        return UseOf(table, column.Path.Name, queried, db);
    }

    /// <summary>Returns the most dangerous use of any property of <paramref name="table"/> in the query of <paramref name="queried"/>.</summary>
    public static ColumnUse UseOf(RowTable table, string property, RowTable queried, DbContext db)
    {
        var finder = new JoinFinder(table.Definition.ClrType, property);
        finder.Visit(queried.Definition.Query(db).Expression);
        // In the table's own query, a join only moves the written row, unless the query reads the table twice.
        return queried != table || finder._sources > 1 ? finder._use : ColumnUse.Harmless;
    }

    public override Expression? Visit(Expression? node)
    {
        if (node is null) return null;
        if (CapturedQueryIn(node) is { } captured) Visit(captured.Expression);
        else if (IsSource(node)) _sources++;
        if (OwnerOfColumn(node) is { } owner) _use = new[] { _use, UseAt(node, owner) }.Max();
        _path.Push(node);
        base.Visit(node);
        _path.Pop();
        return node;
    }

    // A foreign key's constraint keeps rows from referring to a key before it exists. That says nothing about a join on one part of a key.
    private static bool IsJoinedAsParent(RowTable table, RowTable queried, DbContext db)
    {
        var foreignKeys = table.EntityType.GetReferencingForeignKeys();
        if (!table.Ids.IsComposite) return foreignKeys.Any();
        if (table.KeyProperties.Any(part => UseOf(table, part.Name, queried, db) != ColumnUse.Join)) return false;
        var entities = QueryShape.Of(db.Model, ScopeLookup.ExpressionOf(queried, db)).Entities;
        return foreignKeys.Any(key => ReferenceMapper.IsReference(key) && entities.Contains(key.DeclaringEntityType.GetRootType()));
    }

    private bool IsSource(Expression node) => node switch
    {
        QueryRootExpression root => IsEntity(root.ElementType),
        MemberExpression or MethodCallExpression { Method.Name: nameof(DbContext.Set) } => node.Type.GenericTypeArguments is [var element] && IsEntity(element),
        _ => false,
    };

    // An owned or complex object that is passed on or compared as a whole counts as a use of each of its members.
    private Expression? OwnerOfColumn(Expression node)
    {
        bool isWhole = _path.Select(ColumnNames.AccessIn).Take(2).All(outer => outer?.Owner != node);
        var lengths = isWhole ? Enumerable.Range(1, _names.Length) : [_names.Length];
        return lengths.Select(length => OwnerOf(node, length)).FirstOrDefault(owner => owner is not null);
    }

    private Expression? OwnerOf(Expression node, int length)
    {
        if (length == 0) return IsEntity(node.Type) ? node : null;
        return ColumnNames.AccessIn(node) is var (owner, name) && name == _names[length - 1] ? OwnerOf(owner, length - 1) : null;
    }

    private bool IsEntity(Type type) => type != typeof(object) && (type.IsAssignableFrom(_entity) || _entity.IsAssignableFrom(type));

    // The nearest condition, lambda or Row.For around the column decides.
    private ColumnUse UseAt(Expression column, Expression owner)
    {
        Expression[] path = [column, .. _path];
        foreach (var (index, node) in path.Index())
        {
            if (node is MethodCallExpression call && call.Method.DeclaringType == typeof(Row)) return ColumnUse.Harmless;
            if (node is LambdaExpression) return path.Skip(index).OfType<MethodCallExpression>().Take(1).Any(IsSorting) ? ColumnUse.Harmless : ColumnUse.Join;
            if (node.Type != typeof(bool)) continue;
            if (OtherRowFinder.FindsAny(node, owner)) return IsRange(node) ? ColumnUse.Condition : ColumnUse.Join;
            var alternatives = path.Skip(index).TakeWhile(outer => outer is not LambdaExpression).Where(IsAlternative);
            return alternatives.Any(outer => OtherRowFinder.FindsAny(outer, owner)) ? ColumnUse.Condition : ColumnUse.Harmless;
        }
        return ColumnUse.Join;
    }

    private static bool IsAlternative(Expression node) => node.NodeType is ExpressionType.OrElse or ExpressionType.Or or ExpressionType.Conditional;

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
