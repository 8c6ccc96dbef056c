using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Link = System.Collections.Generic.Dictionary<string, object>;

namespace Hhs.EntityFrameworkCore;

/// <summary>Turns a many-to-many relation into the declaration of a table. Its entity is the one that EF Core creates for the links.</summary>
internal static class LinkTables
{
    /// <summary>Returns the declaration with its two columns, which only the model knows.</summary>
    public static TableDefinition Complete(RowsDefinition rows, TableDefinition table, IModel model)
    {
        var (owner, name) = table.Relation!;
        var relation = model.FindEntityType(owner)?.FindSkipNavigation(name)
            ?? throw TableMapper.Error(rows, table, $"{owner.Name}.{name} is not a many-to-many relation. Declare its entities with Table.");
        if (relation.JoinEntityType.ClrType != typeof(Link))
            throw TableMapper.Error(rows, table, $"its links have the class {relation.JoinEntityType.ClrType.Name}. Declare that with Table.");
        string target = relation.TargetEntityType.ClrType.Name;
        DeclaredColumn[] columns = [ColumnOf(relation.ForeignKey, owner.Name), ColumnOf(relation.Inverse.ForeignKey, target == owner.Name ? name : target)];
        if (table.Create is not null) table.Addable.UnionWith(columns.Select(column => column.Path));
        return table with { Columns = columns };
    }

    /// <summary>Returns the links of some rows, in the scopes of those rows.</summary>
    public static IQueryable<Row<TScope, Link>> Query<TScope, TEntity>(DbContext db, IQueryable<Row<TScope, TEntity>> owners, string relation)
        where TScope : notnull where TEntity : class
    {
        var foreignKey = db.Model.FindEntityType(typeof(TEntity))!.FindSkipNavigation(relation)!.ForeignKey;
        var owner = Expression.Parameter(typeof(Row<TScope, TEntity>), "owner");
        var entity = Expression.Property(owner, RowForRewriter.EntityOf(owner.Type));
        var links = QueryParts.Where(QueryParts.SetOf<Link>(db, foreignKey.DeclaringEntityType), link => foreignKey.Properties
            .Zip(foreignKey.PrincipalKey.Properties, (part, key) => QueryParts.AreEqual(QueryParts.Read(link, part), QueryParts.Read(entity, key)))
            .Aggregate(Expression.AndAlso));
        var linksOf = Expression.Lambda<Func<Row<TScope, TEntity>, IEnumerable<Link>>>(links.Expression, owner);
        return owners.SelectMany(linksOf, (row, link) => Row.For<TScope, Link>(row.Scope, link));
    }

    private static DeclaredColumn ColumnOf(IForeignKey foreignKey, string side) =>
        new((ReferenceMapper.MainPartOf(foreignKey, _ => true) ?? foreignKey.Properties[^1]).Name, $"{side}Id");
}
