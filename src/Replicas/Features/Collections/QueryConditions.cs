using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using static Hhs.Replicas.QueryExpressions;

namespace Hhs.Replicas;

/// <summary>
/// The conditions of a query, split into two groups. The map evaluates one group with an index.
/// The other group runs as compiled C# code on the deserialized items that the map returns.
/// </summary>
internal sealed class QueryConditions<T> where T : notnull
{
    private readonly ItemSerializer<T>? _format;
    private readonly List<(QueryProperty Property, ItemCondition Condition)> _indexed = [];
    private readonly List<Func<T, bool>> _appConditions = [];
    private readonly SortKey _scratch = new();

    /// <param name="conditions">The query's conditions. If an index can evaluate a condition, the variables that its lambda captures are read now.</param>
    /// <param name="format">The serializer of the items, or null to use no index and evaluate all conditions on deserialized items.</param>
    public QueryConditions(IEnumerable<Expression<Func<T, bool>>> conditions, ItemSerializer<T>? format)
    {
        _format = format;
        foreach (var condition in conditions) Add(condition.Body, condition.Parameters[0]);
    }

    /// <summary>The conditions that the map evaluates in an index.</summary>
    public ItemCondition[] Indexed => [.. _indexed.Select(each => each.Condition)];

    /// <summary>True if the index can evaluate all conditions.</summary>
    public bool AreAllIndexed => _appConditions.Count == 0;

    /// <summary>Returns true if a deserialized item meets all conditions.</summary>
    public bool HoldFor(T item)
    {
        foreach (var (property, condition) in _indexed)
        {
            _scratch.Clear();
            property.AppendValue(item, _scratch);
            if (!condition.HoldsFor(_scratch.Bytes)) return false;
        }
        foreach (var holds in _appConditions) if (!holds(item)) return false;
        return true;
    }

    private void Add(Expression condition, ParameterExpression item)
    {
        switch (condition)
        {
            case BinaryExpression { NodeType: ExpressionType.AndAlso, Method: null } both:
                Add(both.Left, item);
                Add(both.Right, item);
                break;
            // This handles an optional filter, such as: owner == null || todo.Owner == owner.
            case BinaryExpression { NodeType: ExpressionType.OrElse, Method: null } either when TryEvaluate(either.Left, item, out object? holds):
                if (holds is false) Add(either.Right, item);
                break;
            default:
                if (_format is null || !TryAddIndexed(condition, item)) _appConditions.Add(Compile<Func<T, bool>>(condition, item));
                break;
        }
    }

    private bool TryAddIndexed(Expression condition, ParameterExpression item) => condition switch
    {
        BinaryExpression comparison => TryCompare(comparison, item),
        MethodCallExpression { Method.Name: nameof(string.StartsWith) } call => TryStartsWith(call, item),
        MethodCallExpression { Method.Name: nameof(Enumerable.Contains) } call => TryContainsText(call, item) || TryContains(call, item),
        UnaryExpression { NodeType: ExpressionType.Not, Method: null } not => TryBoolean(not.Operand, false, item),
        _ => TryBoolean(condition, true, item),
    };

    private bool TryBoolean(Expression expression, bool wanted, ParameterExpression item) =>
        expression is MemberExpression { Member.Name: nameof(Nullable<>.HasValue), Expression: { } inner } && NonNullable(inner.Type) != inner.Type
            ? TryAdd(PropertyOf(inner, item), wanted ? ItemTest.NotEqual : ItemTest.Equal, [null])
            : TryAdd(PropertyOf(expression, item), ItemTest.Equal, [wanted]);

    private bool TryCompare(BinaryExpression comparison, ParameterExpression item)
    {
        var type = NonNullable(comparison.Left.Type);
        bool isBuiltIn = NonNullable(comparison.Right.Type) == type && (comparison.Method?.DeclaringType ?? type) == type;
        if (!isBuiltIn && comparison.Right is not ConstantExpression { Value: null }) return false;
        var left = PropertyOf(comparison.Left, item);
        ItemTest? test = comparison.NodeType switch
        {
            ExpressionType.Equal => ItemTest.Equal,
            ExpressionType.NotEqual => ItemTest.NotEqual,
            ExpressionType.LessThan => left is null ? ItemTest.Greater : ItemTest.Less,
            ExpressionType.LessThanOrEqual => left is null ? ItemTest.AtLeast : ItemTest.AtMost,
            ExpressionType.GreaterThan => left is null ? ItemTest.Less : ItemTest.Greater,
            ExpressionType.GreaterThanOrEqual => left is null ? ItemTest.AtMost : ItemTest.AtLeast,
            _ => null,
        };
        return test is not null && (left ?? PropertyOf(comparison.Right, item)) is { } property
            && TryEvaluate(left is null ? comparison.Left : comparison.Right, item, out object? value) && TryAdd(property, test.Value, [value]);
    }

    private bool TryStartsWith(MethodCallExpression call, ParameterExpression item) =>
        call is { Object: { } text, Arguments: [_] or [_, ConstantExpression { Value: StringComparison.Ordinal }] } && text.Type == typeof(string)
        && TryEvaluate(call.Arguments[0], item, out object? start) && start is not null && TryAdd(PropertyOf(text, item), ItemTest.StartsWith, [$"{start}"]);

    private bool TryContainsText(MethodCallExpression call, ParameterExpression item)
    {
        if (call is not { Object: { } text, Arguments: [var sought, ConstantExpression { Value: StringComparison.OrdinalIgnoreCase }] }) return false;
        if (text.Type != typeof(string) || !TryEvaluate(sought, item, out object? part) || part is null) return false;
        return TryAdd(PropertyOf(text, item), ItemTest.ContainsIgnoringCase, [$"{part}"]);
    }

    private bool TryContains(MethodCallExpression call, ParameterExpression item)
    {
        var owner = call.Method.DeclaringType;
        var (list, sought) = call switch
        {
            { Object: { } own, Arguments: [var one] } => (own, one),
            { Object: null, Arguments: [var all, var one] } when owner == typeof(Enumerable) => (all, one),
            // For an array, C# 14 calls MemoryExtensions.Contains on a span. For some element types it passes null as the comparer.
            { Arguments: [MethodCallExpression { Method.Name: "op_Implicit", Arguments: [var array] }, var one, ..] }
                when owner == typeof(MemoryExtensions) && call.Arguments is [_, _] or [_, _, ConstantExpression { Value: null }] => (array, one),
            _ => (null, null),
        };
        return sought is not null && PropertyOf(sought, item) is { } property && TryEvaluate(list!, item, out object? values)
            && IsPlainList(values, sought.Type) && TryAdd(property, ItemTest.In, [.. (IEnumerable)values!]);
    }

    // Accepts only collections with default equality, because an index cannot apply a custom comparer.
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without these properties the query reads all items, and has the same answer.")]
    private static bool IsPlainList(object? values, Type element)
    {
        if (values?.GetType() is not { } type) return false;
        if (!type.IsGenericType) return type.IsSZArray && type.GetElementType() == element;
        var kind = type.GetGenericTypeDefinition();
        if (type.GenericTypeArguments[0] != element) return false;
        if (kind != typeof(HashSet<>))
            return kind == typeof(List<>) || kind == typeof(ImmutableList<>) || kind.Name.StartsWith(CollectionExpressionTypePrefix, StringComparison.Ordinal);
        if (type.GetProperty(nameof(HashSet<>.Comparer))?.GetValue(values) is not { } comparer) return false;
        object? byDefault = comparer.GetType().BaseType!.GetProperty(nameof(EqualityComparer<>.Default))?.GetValue(null);
        return comparer == byDefault || comparer.Equals(StringComparer.Ordinal);
    }

    private QueryProperty? PropertyOf(Expression expression, ParameterExpression item) =>
        MembersOf(expression, item) is { } members ? _format!.FindQueryProperty(members) : null;

    private bool TryAdd(QueryProperty? property, ItemTest test, object?[] values)
    {
        if (property is null || values.Length > ItemQuery.ValuesMax) return false;
        byte[][] operands = new byte[values.Length][];
        for (int i = 0; i < values.Length; i++)
        {
            if (TypedValues.OperandOf(values[i], _scratch) is not { } operand) return false;
            operands[i] = operand;
        }
        _indexed.Add((property, new(property.Field, test, operands)));
        return true;
    }

    private const string CollectionExpressionTypePrefix = "<>z__ReadOnly";
}
