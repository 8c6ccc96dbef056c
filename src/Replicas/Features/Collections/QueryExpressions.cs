using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hhs.Actors.Collections;

/// <summary>Parts of the expression trees in queries: their properties, their values, and their code.</summary>
internal static class QueryExpressions
{
    /// <summary>The members that lead from the item to a value; null if the expression is more than that.</summary>
    public static List<MemberInfo>? MembersOf(Expression expression, ParameterExpression item)
    {
        var members = new List<MemberInfo>();
        Expression? part = Unconverted(expression);
        for (; part is MemberExpression member; part = member.Expression) members.Insert(0, member.Member);
        return part == item && members.Count > 0 ? members : null;
    }

    /// <summary>The value of an expression that is the same for all items. One that throws has none: an earlier condition may guard it.</summary>
    public static bool TryEvaluate(Expression expression, ParameterExpression item, out object? value)
    {
        value = null;
        var uses = new Inspection(item);
        uses.Visit(expression);
        if (uses.HasItem) return false;
        try
        {
            value = Evaluate(Unconverted(expression));
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>The code of an expression. Its <c>StartsWith</c>, <c>CompareTo</c> and <c>string.Compare</c> compare UTF-16 units, as an index does.</summary>
    public static TDelegate Compile<TDelegate>(Expression body, params ParameterExpression[] parameters)
    {
        var inspection = new Inspection(null);
        var lambda = Expression.Lambda<TDelegate>(inspection.Visit(body)!, parameters);
        // Interpreting starts sooner, but fails on spans, and C# 14 makes one of the array in array.Contains(x).
        return lambda.Compile(preferInterpretation: !inspection.HasSpans);
    }

    public static Type Bare(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    // Variables that a lambda has captured are fields. Reading members is far quicker than interpreting, but a Nullable has none once it is boxed.
    private static object? Evaluate(Expression expression) => expression switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Member: FieldInfo field } member => field.GetValue(member.Expression is null ? null : Evaluate(member.Expression)),
        MemberExpression { Member: PropertyInfo property, Expression: { Type.IsValueType: false } owner } => property.GetValue(Evaluate(owner)),
        _ => Compile<Func<object?>>(Expression.Convert(expression, typeof(object)))(),
    };

    // Without the conversions that C# puts into comparisons, as far as they keep every value and its order.
    private static Expression Unconverted(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } convert when IsLossless(convert) => Unconverted(convert.Operand),
        MemberExpression { Member.Name: nameof(Nullable<>.Value), Expression: MemberExpression inner } when Bare(inner.Type) != inner.Type => inner,
        _ => expression,
    };

    private static bool IsLossless(UnaryExpression convert)
    {
        Type from = Bare(convert.Operand.Type), to = Bare(convert.Type);
        if (from == to) return true;
        TypeCode narrow = Type.GetTypeCode(from), wide = Type.GetTypeCode(to);
        if (narrow is not (>= TypeCode.SByte and <= TypeCode.UInt64)) return narrow == TypeCode.Single && wide == TypeCode.Double;
        if (narrow == wide || wide == TypeCode.Decimal) return true;
        // The codes of whole numbers go by size, and at each size the signed type is first.
        static int SizeOf(TypeCode code) => (code - TypeCode.SByte) / 2;
        static bool IsSigned(TypeCode code) => (code - TypeCode.SByte) % 2 == 0;
        return wide <= TypeCode.UInt64 && SizeOf(wide) > SizeOf(narrow) && (IsSigned(wide) || !IsSigned(narrow));
    }

    // An app that is compiled ahead can only interpret. So array.Contains(x) asks the array itself, and not a span of it.
    private static Expression? WithoutSpan(Expression? node)
    {
        if (node is not MethodCallExpression { Method.Name: "Contains", Arguments: [_, _] or [_, _, ConstantExpression { Value: null }] } call)
            return node;
        if (call.Arguments[0] is not MethodCallExpression { Method.Name: "op_Implicit", Arguments: [{ Type.IsArray: true } array] }) return node;
        Func<IList?, object?, bool> contains = (all, one) => all?.Contains(one) == true;
        return Expression.Invoke(Expression.Constant(contains), array, Expression.Convert(call.Arguments[1], typeof(object)));
    }

    private sealed class Inspection(ParameterExpression? item) : ExpressionVisitor
    {
        public bool HasItem { get; private set; }

        public bool HasSpans { get; private set; }

        public override Expression? Visit(Expression? node)
        {
            if (!RuntimeFeature.IsDynamicCodeSupported) node = WithoutSpan(node);
            HasItem |= node is not null && node == item;
            HasSpans |= node?.Type.IsByRefLike == true;
            if (node is MethodCallExpression { Object: { } text, Arguments: [var start] } call && call.Method == StartsWithByCulture)
                node = Expression.Call(text, StartsWithBy, start, Expression.Constant(StringComparison.Ordinal));
            if (node is MethodCallExpression comparison) node = StringComparisons.MakeOrdinal(comparison);
            return base.Visit(node);
        }
    }

    private static readonly MethodInfo StartsWithByCulture = typeof(string).GetMethod(nameof(string.StartsWith), [typeof(string)])!;
    private static readonly MethodInfo StartsWithBy = typeof(string).GetMethod(nameof(string.StartsWith), [typeof(string), typeof(StringComparison)])!;
}
