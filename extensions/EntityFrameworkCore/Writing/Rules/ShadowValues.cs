using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>The shadow values of an untracked entity and of its owned objects.</summary>
/// <remarks>Only a context has such values, and it forgets them when it is cleared. A rule would then read their defaults.</remarks>
internal sealed class ShadowValues
{
    private readonly Dictionary<object, List<(string Name, object? Value)>> _values = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns an entry, and then the entries of its owned objects.</summary>
    public static IEnumerable<EntityEntry> WithOwned(EntityEntry owner) =>
        OwnedNavigations(owner.Metadata).SelectMany(navigation => TargetsOf(owner, navigation)).SelectMany(WithOwned).Prepend(owner);

    public static IEnumerable<INavigation> OwnedNavigations(IEntityType type) =>
        type.GetNavigations().Where(navigation => navigation is { ForeignKey.IsOwnership: true, IsOnDependent: false });

    /// <summary>Notes the values of one entry for the object that takes its place.</summary>
    public void Add(EntityEntry source, object target) => _values[target] =
    [
        .. from property in source.Metadata.GetProperties()
           where property.IsShadowProperty()
           select (property.Name, RowCopy.SnapshotOf(property, source.Property(property).CurrentValue)),
    ];

    /// <summary>Gives the values to the context of a detached entry.</summary>
    public void Restore(EntityEntry owner)
    {
        foreach (var entry in WithOwned(owner))
        {
            foreach (var (name, value) in _values.GetValueOrDefault(entry.Entity) ?? []) entry.Property(name).CurrentValue = value;
        }
    }

    private static IEnumerable<EntityEntry> TargetsOf(EntityEntry owner, INavigation navigation)
    {
        if (!navigation.IsCollection) return owner.Reference(navigation).TargetEntry is { } target ? [target] : [];
        var parts = owner.Collection(navigation);
        return parts.CurrentValue?.Cast<object>().Select(parts.FindEntry).OfType<EntityEntry>() ?? [];
    }
}
