using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Changes the owned and complex objects of one row. Devices see only their members, so an object comes and goes with its values.</summary>
internal sealed class NestedObjects(RowTable table, EntityEntry row)
{
    /// <summary>Creates the required objects of a new row that the app's factory has left out, if devices can set their members.</summary>
    public void CreateRequired()
    {
        foreach (var column in table.SettableColumns) Change([.. column.Path.Objects.TakeWhile(member => !ColumnPath.IsOptional(member))], _ => { });
    }

    /// <summary>Replaces each untracked owned object on some paths by a copy, which EF Core then saves as a new object.</summary>
    /// <remarks>If a stored row lacks an object, the entity keeps the one from its initializer. EF Core would ignore a change of that.</remarks>
    public void ReplaceUntracked(List<ColumnPath> paths)
    {
        if (row.State is EntityState.Detached or EntityState.Added || paths.TrueForAll(path => path.Objects.Count == 0)) return;
        var tracked = ShadowValues.WithOwned(row).Where(entry => entry.State != EntityState.Detached)
            .Select(entry => entry.Entity).ToHashSet(ReferenceEqualityComparer.Instance);
        foreach (var objects in paths.SelectMany(WaysToObjects).Where(objects => objects[^1] is INavigation))
        {
            if (ColumnPath.ValueIn(row.Entity, objects) is not { } present || tracked.Contains(present)) continue;
            RowCopy.Set(ColumnPath.ValueIn(row.Entity, objects[..^1])!, objects[^1], CloneMethod.Invoke(present, null));
        }
    }

    /// <summary>Removes each optional object in which no value would be left. Returns the assignments that remain to be made.</summary>
    /// <remarks>The members that are not synced count too, so that a device cannot erase them.</remarks>
    public List<Assignment> RemoveEmptied(List<Assignment> assignments)
    {
        List<Assignment> remaining = [.. assignments];
        foreach (var objects in assignments.Where(assignment => assignment.Value is null).SelectMany(assignment => WaysToObjects(assignment.Path)))
        {
            var inner = remaining.FindAll(assignment => assignment.Path.Objects.Contains(objects[^1]));
            if (inner.Count == 0 || !ColumnPath.IsOptional(objects[^1])) continue;
            if (!MembersOf(objects[^1]).All(member => EndsAsNull(member, inner)) || HasElements(objects)) continue;
            if (ColumnPath.ValueIn(row.Entity, objects) is not null) Change(objects[..^1], owner => RowCopy.Set(owner, objects[^1], null));
            remaining.RemoveAll(inner.Contains);
        }
        return remaining;
    }

    /// <summary>Calls an action with the object at the end of some members. A missing object is created.</summary>
    public void Change(IReadOnlyList<IPropertyBase> objects, Action<object> change) => Change(row.Entity, objects, change);

    /// <summary>Returns the paths of the required members that a stored row lacks in the objects that are about to change.</summary>
    public HashSet<string> FindMissing(List<Assignment> assignments)
    {
        if (row.State is EntityState.Detached or EntityState.Added) return [];
        var objects = assignments.SelectMany(assignment => assignment.Path.Objects.Take(1)).Distinct();
        return [.. objects.SelectMany(MembersOf).Where(IsMissing).Select(member => member.Name)];
    }

    /// <summary>Refuses a changed object that lacks a required member. The column of an optional object has no constraint for that.</summary>
    /// <param name="assignments">The assignments that were made.</param>
    /// <param name="missingBefore">The result of <see cref="FindMissing"/> from before them. The write is not at fault for those members.</param>
    public void RequireMembers(List<Assignment> assignments, HashSet<string> missingBefore)
    {
        foreach (var (column, path, _) in assignments.Where(assignment => assignment.Path.Objects.Count > 0))
        {
            if (MembersOf(path.Objects[0]).FirstOrDefault(member => IsMissing(member) && !missingBefore.Contains(member.Name)) is not { } missing) continue;
            throw table.Columns.FirstOrDefault(other => other.Property == missing.Property) is { } synced ? Refuse.Required(synced) : Refuse.Invalid(column);
        }
    }

    private void Change(object owner, IEnumerable<IPropertyBase> objects, Action<object> change)
    {
        if (objects.FirstOrDefault() is not { } member)
        {
            change(owner);
            return;
        }
        object? present = ColumnPath.ValueIn(owner, [member]);
        // Rows can share an object, such as a static default. But EF Core tracks a loaded owned object by its identity.
        bool isCopied = member is IComplexProperty || row.State is EntityState.Detached or EntityState.Added;
        object changed = present is null ? Create(member.ClrType) : isCopied ? CloneMethod.Invoke(present, null)! : present;
        Change(changed, objects.Skip(1), change);
        if (!ReferenceEquals(changed, present)) RowCopy.Set(owner, member, changed);
    }

    private static IEnumerable<IPropertyBase[]> WaysToObjects(ColumnPath path) => path.Objects.Select((_, index) => path.Objects.Take(index + 1).ToArray());

    private IEnumerable<ColumnPath> MembersOf(IPropertyBase member) =>
        ColumnPath.AllOf(table.EntityType).Where(path => path.Objects.Contains(member) && !path.Property.IsPrimaryKey());

    // The app's own function decides what null means for its column.
    private bool EndsAsNull(ColumnPath member, List<Assignment> assignments) => assignments.Find(each => each.Path.Property == member.Property) is { } assigned
        ? assigned.Value is null && !table.Definition.Setters.ContainsKey(member.Name)
        : member.ValueIn(row) is null;

    private bool HasElements(IPropertyBase[] objects) => objects[^1].IsCollection
        ? ColumnPath.ValueIn(row.Entity, objects) is IEnumerable elements && elements.Cast<object>().Any()
        : ColumnPath.ObjectsIn(ColumnPath.TypeOf(objects[^1])).Any(member => HasElements([.. objects, member]));

    private bool IsMissing(ColumnPath member)
    {
        if (member is not { IsShadow: false, Property: { IsNullable: false, ValueGenerated: ValueGenerated.Never } }) return false;
        var lastOptional = member.Objects.Reverse().SkipWhile(inner => !ColumnPath.IsOptional(inner)).Reverse();
        return member.ValueIn(row) is null && ColumnPath.ValueIn(row.Entity, lastOptional) is not null;
    }

    // A record may have only a constructor that takes all values, which are set one by one here.
    public static object Create(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var constructor = type.GetConstructor(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic, Type.EmptyTypes);
        return constructor?.Invoke(null) ?? RuntimeHelpers.GetUninitializedObject(type);
    }

    private static readonly MethodInfo CloneMethod = typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!;
}
