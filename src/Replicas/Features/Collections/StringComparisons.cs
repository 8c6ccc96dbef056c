using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;

namespace Hhs.Replicas;

/// <summary>Keeps the string comparisons in a query's conditions consistent with its sort order, which is ordinal.</summary>
/// <remarks>
/// An app may fetch the next page with a condition like "name is greater than the last name shown".
/// If that condition compared by culture while the sort is ordinal, pages would skip items.
/// </remarks>
internal static class StringComparisons
{
    /// <summary>Replaces <c>a.CompareTo(b)</c> or <c>string.Compare(a, b)</c> with an ordinal comparison. Returns any other call unchanged.</summary>
    public static Expression MakeOrdinal(MethodCallExpression call)
    {
        var (left, right) = call switch
        {
            { Method.Name: nameof(string.CompareTo), Object: { } text, Arguments: [var other] } => (AsString(text), AsString(other)),
            { Method.Name: nameof(string.Compare), Arguments: [var a, var b] } when call.Method.DeclaringType == typeof(string) => (a, b),
            _ => (null, null),
        };
        if (left is null || right is null || call.Type != typeof(int)) return call;
        // CompareOrdinal can return any integer. Take its sign, because the condition may expect -1, 0 or 1, as CompareTo returns.
        return Expression.Call(Sign, Expression.Call(CompareOrdinal, left, right));
    }

    /// <summary>
    /// Throws if the query sorts by a string, and a condition explicitly compares that string in a non-ordinal way, such as by culture or ignoring case.
    /// </summary>
    /// <exception cref="ArgumentException">There is such a condition.</exception>
    public static void RequireSameAsOrder<T>(QueryTerms<T> terms) where T : notnull
    {
        foreach (var order in terms.OrderBy.Where(order => order.Value.ReturnType == typeof(string)))
            foreach (var condition in terms.Where) new OrderCheck(condition.Parameters[0], order.Value).Visit(condition.Body);
    }

    private static Expression? AsString(Expression value) => value switch
    {
        _ when value.Type == typeof(string) => value,
        UnaryExpression { NodeType: ExpressionType.Convert, Method: null } convert => AsString(convert.Operand),
        _ => null,
    };

    private sealed class OrderCheck(ParameterExpression item, LambdaExpression order) : ExpressionVisitor
    {
        // Skips equality tests such as Compare(a, b) == 0. They do not depend on the sort order, so any kind of comparison is allowed in them.
        protected override Expression VisitBinary(BinaryExpression node)
        {
            bool hasZero = node.Left is ConstantExpression { Value: 0 } || node.Right is ConstantExpression { Value: 0 };
            return hasZero && node.NodeType is ExpressionType.Equal or ExpressionType.NotEqual ? node : base.VisitBinary(node);
        }

        protected override Expression VisitMethodCall(MethodCallExpression node)
        {
            bool isExplicit = node.Method.Name == nameof(string.Compare) && node.Type == typeof(int) && MakeOrdinal(node) == node;
            if (!isExplicit || !node.Arguments.Any(IsSorted) || node.Arguments.Prepend(node.Object).Any(SpecifiesOrdinal)) return base.VisitMethodCall(node);
            throw new ArgumentException($"the query orders {order.Body} ordinally, but a condition compares it in another way, so pages would skip items. "
                + "Use string.CompareOrdinal, or After for the next page");
        }

        private bool IsSorted(Expression value) => AsString(value) is { } text && IsSame(text, order.Body);

        private bool IsSame(Expression? inCondition, Expression? inOrder) => (inCondition, inOrder) switch
        {
            (ParameterExpression a, ParameterExpression b) => a == item && b == order.Parameters[0],
            (MemberExpression a, MemberExpression b) => a.Member == b.Member && IsSame(a.Expression, b.Expression),
            (MethodCallExpression a, MethodCallExpression b) =>
                a.Method == b.Method && IsSame(a.Object, b.Object) && a.Arguments.Zip(b.Arguments, IsSame).All(same => same),
            (BinaryExpression a, BinaryExpression b) => a.NodeType == b.NodeType && IsSame(a.Left, b.Left) && IsSame(a.Right, b.Right),
            (ConstantExpression a, ConstantExpression b) => Equals(a.Value, b.Value),
            _ => inCondition is null && inOrder is null,
        };

        private bool SpecifiesOrdinal(Expression? part)
        {
            if (part is null || part.Type == typeof(string) || !QueryExpressions.TryEvaluate(part, item, out object? value)) return false;
            return value is StringComparison.Ordinal or CompareOptions.Ordinal || StringComparer.Ordinal.Equals(value);
        }
    }

    private static readonly MethodInfo CompareOrdinal = typeof(string).GetMethod(nameof(string.CompareOrdinal), [typeof(string), typeof(string)])!;
    private static readonly MethodInfo Sign = typeof(Math).GetMethod(nameof(Math.Sign), [typeof(int)])!;
}
