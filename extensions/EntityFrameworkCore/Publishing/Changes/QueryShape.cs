using System.Collections;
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
    private readonly HashSet<(Type? Owner, string Name)> _members = [];
    private readonly List<Type> _sources = [];   // The class of each set, navigation and other sequence, once for each use.
    private bool _canRowsCompete, _isInFilter, _mayBeNegated;

    private QueryShape(IModel model) => _model = model;

    /// <summary>The root types of all entities that the query reads.</summary>
    public List<IEntityType> Entities { get; } = [];

    /// <summary>The entities of the query's sets.</summary>
    public IReadOnlyList<IEntityType> Sets => _sets;

    /// <summary>The names of the properties that the query reads, of any entity.</summary>
    public HashSet<string> Names { get; } = [];

    /// <summary>True if an added row can only add results. Only then does the query, limited to that row, return all scopes that the row affects.</summary>
    public bool IsMonotonic { get; private set; } = true;

    /// <summary>True if a set is raw SQL, a view or a function, which can read any property.</summary>
    public bool IsOpaque { get; private set; }

    /// <summary>True if the query may follow a navigation twice, as to a folder's grandparent. <see cref="PathsTo"/> follows each only once.</summary>
    public bool HasCycle => AllPaths().Exists(path => path.Navigations.Any(step => step.DeclaringEntityType.GetRootType() == path.Entity));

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
        var paths = AllPaths();
        return _unreachable.Contains(entity) || paths.Count > PathsMax ? null : paths.FindAll(path => path.Entity == entity);
    }

    /// <summary>Returns those of the <see cref="Names"/> that the query may read of one entity.</summary>
    public HashSet<string> NamesOf(IEntityType entity) =>
        [.. _members.Where(member => member.Owner is null || CanBe(member.Owner, entity)).Select(member => member.Name)];

    /// <summary>Returns true if the query judges each row of the entity that it returns without regard to the entity's other rows.</summary>
    public bool AreRowsIndependent(IEntityType entity) => !IsOpaque && !_canRowsCompete && _sources.Count(source => CanBe(source, entity)) == 1;

    public override Expression? Visit(Expression? node)
    {
        if (node is EntityQueryRootExpression set)
        {
            _sets.Add(set.EntityType);
            _sources.Add(set.EntityType.ClrType);
            Add(set.EntityType);
            IsOpaque |= node.GetType() != typeof(EntityQueryRootExpression) || (set.EntityType.GetViewName() ?? set.EntityType.GetSqlQuery()) is not null;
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
        if (!AddMember(node.Expression?.Type, node.Member.Name)) AddSequence(node.Type);
        // The count of a collection's rows changes results in both directions.
        if (node.Member.Name == "Count") IsMonotonic = false;
        return base.VisitMember(node);
    }

    protected override Expression VisitParameter(ParameterExpression node)
    {
        AddSequence(node.Type);
        return node;
    }

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        var (owner, name) = (node.Method.DeclaringType, node.Method.Name);
        if (owner == typeof(EF) && node.Arguments is [var entity, ConstantExpression { Value: string property }])
            AddMember((entity is UnaryExpression cast ? cast.Operand : entity).Type, property);
        else if (ColumnNames.AccessIn(node) is var (indexed, key)) AddName(indexed.Type, key);
        bool isTest = name is "Any" or "Contains";
        bool isOperator = owner == typeof(Queryable) || owner == typeof(Enumerable) || (isTest && owner != typeof(string));
        if (isOperator && !(isTest ? !_mayBeNegated : MonotonicOperators.Contains(name))) IsMonotonic = false;
        _canRowsCompete |= isOperator && !MonotonicOperators.Contains(name) && !RowByRowOperators.Contains(name);
        return base.VisitMethodCall(node);
    }

    // Returns true if the member is a navigation.
    private bool AddMember(Type? owner, string name)
    {
        AddName(owner, name);
        int sources = _sources.Count;
        foreach (var entity in _model.GetEntityTypes().Where(entity => entity.ClrType == owner))
        {
            if (entity.FindNavigation(name) is { } navigation) AddNavigation(navigation);
            if (entity.FindSkipNavigation(name) is not { } manyToMany) continue;
            _navigations.Add(manyToMany);
            _sources.Add(Add(manyToMany.TargetEntityType).ClrType);
            _unreachable.Add(Add(manyToMany.JoinEntityType));
        }
        return _sources.Count > sources;
    }

    private void AddName(Type? owner, string name)
    {
        Names.Add(name);
        _members.Add((owner, name));
    }

    // A query can keep a sequence in a variable, and read it twice.
    private void AddSequence(Type type)
    {
        if (type.IsAssignableTo(typeof(IEnumerable))) _sources.AddRange(type.GenericTypeArguments.Where(element => element != typeof(object)));
    }

    private void AddNavigation(INavigation navigation)
    {
        _navigations.Add(navigation);
        foreach (var property in navigation.ForeignKey.Properties) AddName(navigation.ForeignKey.DeclaringEntityType.ClrType, property.Name);
        var target = Add(navigation.TargetEntityType);
        _sources.Add(target.ClrType);
        // The query may test that the dependent of a one-to-one relationship is missing.
        if (navigation is { IsOnDependent: false, IsCollection: false } || target.IsOwned()) _unreachable.Add(target);
    }

    private IEntityType Add(IEntityType entity)
    {
        var root = entity.GetRootType();
        if (!Entities.Contains(root)) Entities.Add(root);
        return root;
    }

    // A query can see an entity as an interface, a base class or a derived class.
    private static bool CanBe(Type type, IEntityType entity) => entity.GetDerivedTypesInclusive().Any(each => type.IsAssignableFrom(each.ClrType))
        || entity.ClrType.IsAssignableFrom(type);

    private List<EntityPath> AllPaths() => [.. _sets.SelectMany((set, index) => Extend(new(index, [], set.GetRootType()))).Take(PathsMax + 1)];

    private IEnumerable<EntityPath> Extend(EntityPath path) => _navigations
        .Where(next => next.DeclaringEntityType.GetRootType() == path.Entity && !path.Navigations.Contains(next))
        .SelectMany(next => Extend(new(path.SetIndex, [.. path.Navigations, next], next.TargetEntityType.GetRootType())))
        .Prepend(path);

    private const int PathsMax = 32;

    private static readonly HashSet<string> MonotonicOperators =
        ["Select", "SelectMany", "Where", "Join", "Concat", "Union", "Distinct", "OfType", "Cast", "AsQueryable", "OrderBy", "ThenBy"];

    // With these, one row cannot take the place of another, as it can with Take or GroupBy.
    private static readonly HashSet<string> RowByRowOperators =
        ["Any", "All", "Contains", "Count", "Sum", "DefaultIfEmpty", "GroupJoin", "LeftJoin", "OrderByDescending", "ThenByDescending"];
}
