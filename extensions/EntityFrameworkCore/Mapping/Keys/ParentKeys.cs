using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads a text foreign key in the spelling of its parent's key. A database can ignore case or trailing spaces, but items' keys do not.</summary>
internal static class ParentKeys
{
    public static bool CanDiffer(RowColumn column) => column.Target?.KeyProperties.Any(key => key.ClrType == typeof(string)) == true;

    /// <summary>Returns an expression for each part of a foreign key.</summary>
    /// <remarks>For a text, it builds: <c>parents.Where(p => p.Id == foreignKey).Select(p => p.Id).FirstOrDefault() ?? foreignKey</c>.</remarks>
    public static IEnumerable<Expression> Select(DbContext db, RowReference reference, Expression row)
    {
        var entity = db.Model.FindEntityType(reference.Target.EntityType.Name)!;
        var parents = new EntityQueryRootExpression(db.GetService<IAsyncQueryProvider>(), entity);
        var parent = Expression.Parameter(entity.ClrType, "parent");
        var pairs = reference.Parts.Zip(reference.Target.KeyProperties, (part, key) => (Own: part.ReadFrom(row), Key: QueryParts.Read(parent, key))).ToList();
        var isParent = Expression.Lambda(pairs.Select(pair => QueryParts.AreEqual(pair.Key, pair.Own)).Aggregate(Expression.AndAlso), parent);
        var same = Expression.Call(typeof(Queryable), nameof(Queryable.Where), [parent.Type], parents, isParent);
        return pairs.Select(pair => pair.Own.Type == typeof(string) ? Expression.Coalesce(FirstOf(pair.Key), pair.Own) : pair.Own);

        Expression FirstOf(Expression key)
        {
            var keys = Expression.Call(typeof(Queryable), nameof(Queryable.Select), [parent.Type, key.Type], same, Expression.Lambda(key, parent));
            return Expression.Call(typeof(Queryable), nameof(Queryable.FirstOrDefault), [key.Type], keys);
        }
    }
}
