using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Query;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads a text foreign key in the spelling of its parent's key. A database can ignore case or trailing spaces, but items' keys do not.</summary>
internal static class ParentKeys
{
    public static bool CanDiffer(RowColumn column) => column.Property.ClrType == typeof(string) && column.Target?.Key.ClrType == typeof(string);

    // Builds: parents.Select(parent => parent.Id).Where(id => id == foreignKey).FirstOrDefault() ?? foreignKey
    public static Expression Select(DbContext db, RowTable target, Expression foreignKey)
    {
        var entity = db.Model.FindEntityType(target.EntityType.Name)!;
        var parents = new EntityQueryRootExpression(db.GetService<IAsyncQueryProvider>(), entity);
        ParameterExpression parent = Expression.Parameter(entity.ClrType, "parent"), id = Expression.Parameter(typeof(string), "id");
        var key = Expression.Lambda(Expression.Call(typeof(EF), nameof(EF.Property), [id.Type], parent, Expression.Constant(target.Key.Name)), parent);
        var ids = Expression.Call(typeof(Queryable), nameof(Queryable.Select), [parent.Type, id.Type], parents, key);
        var same = Expression.Call(typeof(Queryable), nameof(Queryable.Where), [id.Type], ids, Expression.Lambda(Expression.Equal(id, foreignKey), id));
        return Expression.Coalesce(Expression.Call(typeof(Queryable), nameof(Queryable.FirstOrDefault), [id.Type], same), foreignKey);
    }
}
