using System.Collections;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>Helpers that analyze, evaluate and compile the expression trees of queries.</summary>
internal static class QueryExpressions
{
    /// <summary>Returns the member path from the item to a value, or null if the expression is anything but such a path.</summary>
    public static List<MemberInfo>? MembersOf(Expression expression, ParameterExpression item)
    {
        var members = new List<MemberInfo>();
        Expression? part = StripConversions(expression);
        for (; part is MemberExpression member; part = member.Expression) members.Insert(0, member.Member);
        return part == item && members.Count > 0 ? members : null;
    }

    /// <summary>
    /// Evaluates an expression in advance. Returns false if the expression uses <paramref name="item"/>, or if it throws.
    /// The exception is not passed on, because at run time an earlier condition, such as a null check, may skip this expression.
    /// </summary>
    public static bool TryEvaluate(Expression expression, ParameterExpression item, out object? value)
    {
        value = null;
        var uses = new Inspection(item);
        uses.Visit(expression);
        if (uses.HasItem) return false;
        try
        {
            value = Evaluate(StripConversions(expression));
            return true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Compiles an expression. Its <c>StartsWith</c>, <c>CompareTo</c> and <c>string.Compare</c> become ordinal, as they are in an index.</summary>
    public static TDelegate Compile<TDelegate>(Expression body, params ParameterExpression[] parameters)
    {
        var inspection = new Inspection(null);
        var lambda = Expression.Lambda<TDelegate>(inspection.Visit(body)!, parameters);
        // Prefer the expression interpreter, which starts faster than the compiler, unless the expression uses spans, which the interpreter
        // cannot handle. Spans are common, because C# 14 converts the array in array.Contains(x) to a span.
        return lambda.Compile(preferInterpretation: !inspection.HasSpans);
    }

    public static Type NonNullable(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    // Returns the value of an expression. Fields (including captured variables) and properties are read by reflection, which is much faster
    // than the expression interpreter. Properties of structs are the exception: reflection would box a Nullable, and the boxed value has no
    // HasValue or Value.
    private static object? Evaluate(Expression expression) => expression switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Member: FieldInfo field } member => field.GetValue(member.Expression is null ? null : Evaluate(member.Expression)),
        MemberExpression { Member: PropertyInfo property, Expression: { Type.IsValueType: false } owner } => property.GetValue(Evaluate(owner)),
        _ => Compile<Func<object?>>(Expression.Convert(expression, typeof(object)))(),
    };

    // Strips the conversions that C# inserts into comparisons, if they preserve every value and the order of values.
    private static Expression StripConversions(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } convert when IsLossless(convert) =>
            StripConversions(convert.Operand),
        MemberExpression { Member.Name: nameof(Nullable<>.Value), Expression: MemberExpression inner } when NonNullable(inner.Type) != inner.Type => inner,
        _ => expression,
    };

    private static bool IsLossless(UnaryExpression convert)
    {
        Type from = NonNullable(convert.Operand.Type), to = NonNullable(convert.Type);
        if (from == to) return true;
        TypeCode narrow = Type.GetTypeCode(from), wide = Type.GetTypeCode(to);
        if (narrow is not (>= TypeCode.SByte and <= TypeCode.UInt64)) return narrow == TypeCode.Single && wide == TypeCode.Double;
        if (narrow == wide || wide == TypeCode.Decimal) return true;
        // The type codes of integers are sorted by size, and the signed type comes first for each size.
        static int SizeOf(TypeCode code) => (code - TypeCode.SByte) / 2;
        static bool IsSigned(TypeCode code) => (code - TypeCode.SByte) % 2 == 0;
        return wide <= TypeCode.UInt64 && SizeOf(wide) > SizeOf(narrow) && (IsSigned(wide) || !IsSigned(narrow));
    }

    // Rewrites array.Contains(x), which C# 14 compiles to a call on a span, so that it uses the array directly.
    // A NativeAOT app can only interpret expressions, and the interpreter cannot handle spans.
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
