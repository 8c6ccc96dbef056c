using System.Linq.Expressions;
using System.Reflection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Replaces each <c>Row.For(scope, row)</c> with an object initializer, because EF Core can filter by the members of only the latter.</summary>
internal sealed class RowForRewriter : ExpressionVisitor
{
    public static PropertyInfo ScopeOf(Type row) => row.GetProperty(nameof(Row<,>.Scope), Internal)!;

    public static PropertyInfo EntityOf(Type row) => row.GetProperty(nameof(Row<,>.Entity), Internal)!;

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        if (node.Method.DeclaringType != typeof(Row)) return base.VisitMethodCall(node);
        var scopeMember = ScopeOf(node.Type);
        var scope = Visit(node.Arguments[0]);
        if (scope.Type != scopeMember.PropertyType) scope = Expression.Convert(scope, scopeMember.PropertyType);
        return Expression.MemberInit(
            Expression.New(node.Type.GetConstructor(Internal, Type.EmptyTypes)!),
            Expression.Bind(scopeMember, scope),
            Expression.Bind(EntityOf(node.Type), Visit(node.Arguments[1])));
    }

    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic;
}
