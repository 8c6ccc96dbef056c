using System.Collections;
using System.Text.Json;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Handles the required members that a JSON document lacks, because it was stored before its class had them.</summary>
/// <remarks>Devices get null for such a member. EF Core loads its type's default, but refuses to save a null list or a null complex object.</remarks>
internal static class OlderDocuments
{
    /// <summary>Gives each missing list and complex object of a tracked row an empty value.</summary>
    public static void Complete(EntityEntry row)
    {
        CompleteComplex(row.Entity, row.Metadata);
        foreach (var owned in ShadowValues.WithOwned(row).Where(entry => entry.Metadata.IsMappedToJson()))
        {
            foreach (var list in owned.Properties.Where(member => IsRequiredList(member.Metadata) && member.CurrentValue is null && !member.IsModified))
            {
                // The list counts as unchanged, so that EF Core does not rewrite the document only for it.
                list.CurrentValue = EmptyValueOf(list.Metadata);
                list.OriginalValue = EmptyValueOf(list.Metadata);
                list.IsModified = false;
            }
        }
    }

    /// <summary>Returns the owned objects that a loaded row has only from an initializer.</summary>
    public static IEnumerable<object> MissingObjectsOf(EntityEntry row) =>
        ShadowValues.WithOwned(row).Where(entry => entry.State == EntityState.Detached && entry.Metadata.IsMappedToJson()).Select(entry => entry.Entity);

    /// <summary>Returns true if a device has seen a document without this required member.</summary>
    public static bool WasMissing(RowColumn column, WrittenProperty written) =>
        written is { IsSeenErased: false, Seen.ValueKind: JsonValueKind.Null }
        && !column.Property.IsNullable
        && column.Property.DeclaringType.IsMappedToJson();

    /// <summary>Returns the value that a missing member gets when its document is saved.</summary>
    public static object? EmptyValueOf(IProperty property)
    {
        if (IsRequiredList(property)) return property.GetTypeMapping().JsonValueReaderWriter?.FromJsonString("[]");
        return property.ClrType.IsValueType ? Activator.CreateInstance(property.ClrType) : null;
    }

    /// <summary>Returns the seen value of a missing member for a merge function, which does not expect null.</summary>
    public static object? SeenValueOf(IProperty property)
    {
        if (property.ClrType == typeof(string)) return "";
        return property.ClrType == typeof(byte[]) ? Array.Empty<byte>() : EmptyValueOf(property);
    }

    /// <summary>Makes the next save write a member, although its loaded value is unchanged.</summary>
    public static void MarkModified(EntityEntry row, ColumnPath path)
    {
        if (path.ValueIn(row) is null) return;
        foreach (var navigation in path.Objects.OfType<INavigation>()) row = row.Reference(navigation.Name).TargetEntry!;
        if (row.State is EntityState.Added or EntityState.Detached) return;
        if (path.Objects.OfType<IComplexProperty>().FirstOrDefault() is { } complex) row.ComplexProperty(complex.Name).IsModified = true;
        else row.Property(path.Property.Name).IsModified = true;
    }

    private static void CompleteComplex(object owner, ITypeBase type)
    {
        foreach (var member in type.GetComplexProperties().Where(member => member.ComplexType.IsMappedToJson()))
        {
            object? value = ColumnPath.ValueIn(owner, [member]);
            if (value is null && member.IsNullable) continue;
            value ??= CreateEmpty(member);
            var objects = member.IsCollection ? ((IEnumerable)value).OfType<object>() : [value];
            foreach (object inner in objects) CompleteMembers(inner, member.ComplexType);
            RowCopy.Set(owner, member, value);
        }
    }

    private static void CompleteMembers(object complex, IComplexType type)
    {
        foreach (var list in type.GetProperties().Where(member => IsRequiredList(member) && ColumnPath.ValueIn(complex, [member]) is null))
            RowCopy.Set(complex, list, EmptyValueOf(list));
        CompleteComplex(complex, type);
    }

    // The class's initial values are dropped, as when EF Core loads an empty document.
    private static object CreateEmpty(IComplexProperty member)
    {
        if (member.IsCollection) return member.GetCollectionAccessor()!.Create();
        object created = NestedObjects.Create(member.ClrType);
        foreach (var property in member.ComplexType.GetProperties()) RowCopy.Set(created, property, EmptyValueOf(property));
        foreach (var inner in member.ComplexType.GetComplexProperties()) RowCopy.Set(created, inner, inner.IsNullable ? null : CreateEmpty(inner));
        return created;
    }

    private static bool IsRequiredList(IProperty property) => property is { IsPrimitiveCollection: true, IsNullable: false };
}
