using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>The way from an entity to one of its scalar properties, which can lie in an owned or complex type.</summary>
/// <param name="objects">The members that lead to the owned or complex type, the outermost first. It is empty for the entity's own property.</param>
/// <param name="property">The property at the end.</param>
internal sealed class ColumnPath(IReadOnlyList<IPropertyBase> objects, IProperty property)
{
    public IReadOnlyList<IPropertyBase> Objects => objects;

    public IProperty Property => property;

    /// <summary>The members' names with dots between them, such as <c>Address.Street</c>.</summary>
    public string Name { get; } = string.Join('.', objects.Append(property).Select(member => member.Name));

    /// <summary>True also for a required member of an optional object.</summary>
    public bool IsNullable => property.IsNullable || objects.Any(IsOptional);

    /// <summary>True if the value is in no property or field of the class.</summary>
    public bool IsShadow => property.IsShadowProperty() || property.IsIndexerProperty();

    /// <summary>Returns the paths to all scalar properties, except those in a collection of owned or complex objects.</summary>
    public static IEnumerable<ColumnPath> AllOf(ITypeBase type) => AllOf(type, []);

    /// <summary>Returns the members of a type that hold owned or complex objects.</summary>
    public static IEnumerable<IPropertyBase> ObjectsIn(ITypeBase type)
    {
        var navigations = (type as IEntityType)?.GetNavigations() ?? [];
        return [.. type.GetComplexProperties(), .. navigations.Where(navigation => navigation is { ForeignKey.IsOwnership: true, IsOnDependent: false })];
    }

    public static ITypeBase TypeOf(IPropertyBase member) => member is IComplexProperty complex ? complex.ComplexType : ((INavigation)member).TargetEntityType;

    public static bool IsOptional(IPropertyBase member) =>
        member is IComplexProperty complex ? complex.IsNullable : !((INavigation)member).ForeignKey.IsRequiredDependent;

    /// <summary>Returns the value at the end of some members, or null if an object on the way is null.</summary>
    public static object? ValueIn(object entity, IEnumerable<IPropertyBase> members) => members.Aggregate<IPropertyBase, object?>(entity, (owner, member) =>
        owner is null ? null : member.FieldInfo is { } field ? field.GetValue(owner) : member.PropertyInfo?.GetValue(owner));

    /// <summary>Returns the path to another property of the same object.</summary>
    public ColumnPath Beside(IProperty other) => new(objects, other);

    /// <summary>Returns the present value in a row, or null if its object is null.</summary>
    public object? ValueIn(EntityEntry row)
    {
        if (objects.Count == 0) return row.Property(property.Name).CurrentValue;
        if (!IsShadow) return ValueIn(row.Entity, objects.Append(property));
        var owned = row;
        foreach (var member in objects) owned = member is INavigation ? owned?.Reference(member.Name).TargetEntry : null;
        return owned?.Property(property.Name).CurrentValue;
    }

    /// <summary>Returns the expression that reads the value in a query.</summary>
    public Expression ReadFrom(Expression entity)
    {
        var value = QueryParts.Read(objects.Aggregate(entity, (owner, member) => WithoutNullable(QueryParts.Read(owner, member))), property);
        bool lacksNull = IsNullable && value.Type.IsValueType && Nullable.GetUnderlyingType(value.Type) is null;
        return lacksNull ? Expression.Convert(value, typeof(Nullable<>).MakeGenericType(value.Type)) : value;
    }

    private static Expression WithoutNullable(Expression value) =>
        Nullable.GetUnderlyingType(value.Type) is null ? value : Expression.Property(value, nameof(Nullable<>.Value));

    private static IEnumerable<ColumnPath> AllOf(ITypeBase type, IPropertyBase[] outer) => type.GetProperties().Select(scalar => new ColumnPath(outer, scalar))
        .Concat(ObjectsIn(type).Where(member => !member.IsCollection).SelectMany(member => AllOf(TypeOf(member), [.. outer, member])));
}
