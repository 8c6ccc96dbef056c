using System.Collections;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>A copy of a tracked row with its owned types and shadow values, which a later change of the row does not reach.</summary>
internal sealed class RowCopy
{
    private readonly ShadowValues _shadows = new();
    private readonly IEntityType _type;
    private readonly object _entity;

    public RowCopy(EntityEntry row) => (_type, _entity) = (row.Metadata, Of(row));

    /// <summary>Returns the copy. Until the context is cleared, its <c>Entry</c> has the shadow values, but it does not track the copy.</summary>
    public object ShowIn(DbContext db)
    {
        _shadows.Restore(EntitySet.Of(db, _type).EntryOf(_entity));
        return _entity;
    }

    /// <summary>Returns a value that stays as it is if a setter changes the row's list in place.</summary>
    public static object? SnapshotOf(IProperty property, object? value) =>
        value is byte[] bytes ? bytes.Clone() : property.GetValueComparer().Snapshot(value);

    /// <summary>Sets a member as EF Core does when it loads a row: through its field, if it has one.</summary>
    public static void Set(object entity, IPropertyBase property, object? value)
    {
        // A field can have a narrower type than its property.
        if (property.FieldInfo is { } field && (value is null || field.FieldType.IsInstanceOfType(value))) field.SetValue(entity, value);
        else if (property.PropertyInfo is { CanWrite: true } member) member.SetValue(entity, value, BindingFlags.DoNotWrapExceptions, null, null, null);
    }

    private object Of(EntityEntry row)
    {
        object copy = row.CurrentValues.ToObject();
        _shadows.Add(row, copy);
        foreach (var property in row.Properties.Where(property => !property.Metadata.IsShadowProperty() && !property.Metadata.IsIndexerProperty()))
        {
            object? value = property.CurrentValue;
            if (value is not (null or string or ValueType)) Set(copy, property.Metadata, SnapshotOf(property.Metadata, value));
        }
        // EF Core creates an empty object for an optional complex type that is null.
        foreach (var complex in row.ComplexProperties.Where(complex => complex.CurrentValue is null)) Set(copy, complex.Metadata, null);
        foreach (var navigation in ShadowValues.OwnedNavigations(row.Metadata)) CopyOwned(row, copy, navigation);
        return copy;
    }

    private void CopyOwned(EntityEntry row, object copy, INavigation navigation)
    {
        if (!navigation.IsCollection)
        {
            Set(copy, navigation, row.Reference(navigation).TargetEntry is { } part ? Of(part) : null);
            return;
        }
        var parts = row.Collection(navigation);
        if (parts.CurrentValue is null) return;
        var accessor = navigation.GetCollectionAccessor()!;
        // The entity's constructor may have added parts.
        var created = (IEnumerable)accessor.GetOrCreate(copy, forMaterialization: true);
        foreach (object part in created.Cast<object>().ToList()) accessor.Remove(copy, part);
        foreach (object part in parts.CurrentValue) accessor.Add(copy, parts.FindEntry(part) is { } entry ? Of(entry) : part, forMaterialization: true);
    }
}
