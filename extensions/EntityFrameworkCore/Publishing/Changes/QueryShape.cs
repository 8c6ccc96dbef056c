using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>The way from one of a query's sets to an entity.</summary>
/// <param name="SetIndex">The position of the set among the query's sets.</param>
/// <param name="Navigations">The navigations from the set's entity. It is empty for the set's own rows.</param>
/// <param name="Entity">The entity at the end.</param>
internal sealed record EntityPath(int SetIndex, IReadOnlyList<INavigationBase> Navigations, IEntityType Entity);

/// <summary>The sets, navigations and properties that a query and its global filters read.</summary>
/// <remarks>Finding too much only costs a comparison. A change that it misses, such as one below a view, is found by the regular pass.</remarks>
internal sealed class QueryShape : ExpressionVisitor
{
    private readonly IModel _model;
    private readonly List<IEntityType> _sets = [];
    private readonly HashSet<INavigationBase> _navigations = [];
    private readonly HashSet<IEntityType> _unreachable = [];
    private bool _isInFilter, _mayBeNegated;

    private QueryShape(IModel model) => _model = model;

    /// <summary>The root types of all entities that the query reads.</summary>
    public List<IEntityType> Entities { get; } = [];

    /// <summary>The entities of the query's sets.</summary>
    public IReadOnlyList<IEntityType> Sets => _sets;

    /// <summary>The names of the properties that the query reads, of any entity.</summary>
    public HashSet<string> Names { get; } = [];

    /// <summary>True if an added row can only add results. Only then does the query, limited to that row, return all scopes that the row affects.</summary>
    public bool IsMonotonic { get; private set; } = true;

    public static QueryShape Of(IModel model, Expression query)
    {
        var shape = new QueryShape(model);
        shape.Visit(query);
        shape._isInFilter = true;
        for (int index = 0; index < shape.Entities.Count; index++)   // A filter can add entities.
        {
            foreach (var filter in shape.Entities[index].GetDeclaredQueryFilters()) shape.Visit(filter.Expression);
        }
        return shape;
    }

    /// <summary>Returns all ways in which the query may reach an entity, or null if some cannot be followed, or there are too many.</summary>
    public List<EntityPath>? PathsTo(IEntityType entity)
    {
        List<EntityPath> paths = [.. _sets.SelectMany((set, index) => Extend(new(index, [], set.GetRootType()))).Take(PathsMax + 1)];
        return _unreachable.Contains(entity) || paths.Count > PathsMax ? null : paths.FindAll(path => path.Entity == entity);
    }

    public override Expression? Visit(Expression? node)
    {
        if (node is EntityQueryRootExpression set)
        {
            _sets.Add(set.EntityType);
            Add(set.EntityType);
            return node;
        }
        if (_isInFilter && node?.Type is { GenericTypeArguments: [var row] } type && type.GetGenericTypeDefinition() == typeof(DbSet<>))
        {
            foreach (var entity in _model.FindEntityTypes(row)) _unreachable.Add(Add(entity));
        }
        bool wasNegated = _mayBeNegated;
        _mayBeNegated |= node?.NodeType is ExpressionType.Not or ExpressionType.Equal or ExpressionType.NotEqual or ExpressionType.Conditional;
        base.Visit(node);
        _mayBeNegated = wasNegated;
        return node;
    }

    protected override Expression VisitMember(MemberExpression node)
    {
        AddMember(node.Expression?.Type, node.Member.Name);
        // The count of a collection's rows changes results in both directions.
        if (node.Member.Name == "Count") IsMonotonic = false;
        return base.VisitMember(node);
    }

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        var (owner, name) = (node.Method.DeclaringType, node.Method.Name);
        if (owner == typeof(EF) && node.Arguments is [var entity, ConstantExpression { Value: string property }])
            AddMember((entity is UnaryExpression cast ? cast.Operand : entity).Type, property);
        else if (ColumnNames.AccessIn(node) is var (_, indexed)) Names.Add(indexed);
        bool isTest = name is "Any" or "Contains";
        bool isOperator = owner == typeof(Queryable) || owner == typeof(Enumerable) || (isTest && owner != typeof(string));
        if (isOperator && !(isTest ? !_mayBeNegated : MonotonicOperators.Contains(name))) IsMonotonic = false;
        return base.VisitMethodCall(node);
    }

    private void AddMember(Type? owner, string name)
    {
        Names.Add(name);
        foreach (var entity in _model.GetEntityTypes().Where(entity => entity.ClrType == owner))
        {
            if (entity.FindNavigation(name) is { } navigation) AddNavigation(navigation);
            if (entity.FindSkipNavigation(name) is not { } manyToMany) continue;
            _navigations.Add(manyToMany);
            Add(manyToMany.TargetEntityType);
            _unreachable.Add(Add(manyToMany.JoinEntityType));
        }
    }

    private void AddNavigation(INavigation navigation)
    {
        _navigations.Add(navigation);
        Names.UnionWith(navigation.ForeignKey.Properties.Select(property => property.Name));
        var target = Add(navigation.TargetEntityType);
        // The query may test that the dependent of a one-to-one relationship is missing.
        if (navigation is { IsOnDependent: false, IsCollection: false } || target.IsOwned()) _unreachable.Add(target);
    }

    private IEntityType Add(IEntityType entity)
    {
        var root = entity.GetRootType();
        if (!Entities.Contains(root)) Entities.Add(root);
        return root;
    }

    private IEnumerable<EntityPath> Extend(EntityPath path) => _navigations
        .Where(next => next.DeclaringEntityType.GetRootType() == path.Entity && !path.Navigations.Contains(next))
        .SelectMany(next => Extend(new(path.SetIndex, [.. path.Navigations, next], next.TargetEntityType.GetRootType())))
        .Prepend(path);

    private const int PathsMax = 32;

    private static readonly HashSet<string> MonotonicOperators =
        ["Select", "SelectMany", "Where", "Join", "Concat", "Union", "Distinct", "OfType", "Cast", "AsQueryable", "OrderBy", "ThenBy"];
}
