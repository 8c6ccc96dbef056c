using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>A listed column.</summary>
/// <param name="Path">The property's name. A member of an owned or complex type has dots, as in <c>Address.Street</c>.</param>
/// <param name="Name">The name on devices, before it is put into camel case.</param>
internal sealed record DeclaredColumn(string Path, string Name);

/// <summary>Reads the columns from a lambda such as <c>v => v.Notes</c> or <c>v => new { v.Address.Street, Notes = v.Remarks }</c>.</summary>
internal static class ColumnNames
{
    public static DeclaredColumn[] WithDeviceNames(LambdaExpression columns)
    {
        string[] paths = Of(columns);
        var members = (WithoutCast(columns.Body) as NewExpression)?.Members;
        return [.. paths.Select((path, index) => new DeclaredColumn(path, members?[index].Name ?? path.Split('.')[^1]))];
    }

    /// <summary>Returns the <see cref="DeclaredColumn.Path"/> of each column.</summary>
    public static string[] Of(LambdaExpression columns)
    {
        ArgumentNullException.ThrowIfNull(columns);
        return WithoutCast(columns.Body) is NewExpression list ? [.. list.Arguments.Select(argument => PathOf(argument, columns))] : [OfOne(columns)];
    }

    public static string OfOne(LambdaExpression column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return PathOf(column.Body, column);
    }

    /// <summary>Splits <c>owner.Name</c>, <c>owner["Name"]</c> or <c>EF.Property(owner, "Name")</c>. Returns null for any other expression.</summary>
    public static (Expression Owner, string Name)? AccessIn(Expression? node) => node switch
    {
        MemberExpression { Expression: { } owner } member => (WithoutCast(owner), member.Member.Name),
        MethodCallExpression { Method.Name: nameof(EF.Property), Arguments: [var owner, ConstantExpression { Value: string name }] } =>
            (WithoutCast(owner), name),
        MethodCallExpression { Method.Name: "get_Item", Object: { } owner, Arguments: [ConstantExpression { Value: string name }] } => (owner, name),
        _ => null,
    };

    private static string PathOf(Expression value, LambdaExpression lambda)
    {
        Stack<string> names = [];
        var node = WithoutCast(value);
        while (AccessIn(node) is var (owner, name))
        {
            names.Push(name);
            node = owner;
        }
        if (node is ParameterExpression && names.Count > 0) return string.Join('.', names);
        throw new ArgumentException($"{lambda.Parameters[0].Type.Name}: '{value}' is not a property of the entity itself. "
            + "List columns as in 'v => new { v.Start, v.Address.Street }', and compute other values on the device.");
    }

    // Removes the conversions that keep the value: boxing, unboxing, and those to and from a nullable type.
    private static Expression WithoutCast(Expression value) => value switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } cast when KeepsValue(cast) => WithoutCast(cast.Operand),
        MemberExpression { Member.Name: "Value", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null => WithoutCast(owner),
        _ => value,
    };

    private static bool KeepsValue(UnaryExpression cast) => cast.Type == typeof(object)
        || (cast.Operand.Type == typeof(object) && cast.Operand is MethodCallExpression)
        || Nullable.GetUnderlyingType(cast.Type) == cast.Operand.Type;
}
