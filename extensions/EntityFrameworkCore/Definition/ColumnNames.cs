using System.Linq.Expressions;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads the property names from a lambda such as <c>v => v.Notes</c> or <c>v => new { v.Start, v.Notes }</c>.</summary>
internal static class ColumnNames
{
    public static string[] Of(LambdaExpression columns)
    {
        ArgumentNullException.ThrowIfNull(columns);
        if (WithoutBoxing(columns.Body) is not NewExpression list) return [OfOne(columns)];
        string[] names = [.. list.Arguments.Select(argument => NameOf(argument, columns))];
        if (list.Members is { } members && !members.Select(member => member.Name).SequenceEqual(names))
            throw new ArgumentException($"{columns.Parameters[0].Type.Name}: '{columns}' renames a column. List the properties under their own names.");
        return names;
    }

    public static string OfOne(LambdaExpression column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return NameOf(WithoutBoxing(column.Body), column);
    }

    private static string NameOf(Expression value, LambdaExpression lambda) => value is MemberExpression { Expression: ParameterExpression } property
        ? property.Member.Name
        : throw new ArgumentException($"{lambda.Parameters[0].Type.Name}: '{value}' is not a property of the entity itself. "
            + "List columns as in 'v => new { v.Start, v.Notes }', and give a related entity its own table.");

    private static Expression WithoutBoxing(Expression value) =>
        value is UnaryExpression { NodeType: ExpressionType.Convert } cast && cast.Type == typeof(object) ? cast.Operand : value;
}
