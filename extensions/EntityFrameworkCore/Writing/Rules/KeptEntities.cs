using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps the objects that the app's code has worked on, so that a batch's rule finds their unmapped state, such as domain events.</summary>
/// <remarks>
/// The context is cleared after each row, because a trigger or a cascade can outdate a tracked entity.
/// So a kept object gets the stored values before it is tracked again.
/// </remarks>
internal sealed class KeptEntities(DbContext db, CancellationToken cancel)
{
    private readonly Dictionary<EntityKey, object> _objects = [];

    public IReadOnlyCollection<EntityKey> Keys => _objects.Keys;

    /// <summary>Keeps a saved row of the batch, and those of its parents that the app's code has loaded.</summary>
    public void KeepWithParents(EntityEntry row, IReadOnlyCollection<EntityKey> parents)
    {
        if (row.State == EntityState.Unchanged) _objects[EntityKey.Of(row)] = row.Entity;
        foreach (var loaded in db.ChangeTracker.Entries().Where(entry => parents.Contains(EntityKey.Of(entry)))) Keep(loaded);
    }

    /// <summary>Keeps an entity, unless another object already stands for its row.</summary>
    public void Keep(EntityEntry entry)
    {
        if (!entry.Metadata.IsOwned()) _objects.TryAdd(EntityKey.Of(entry), entry.Entity);
    }

    /// <summary>Tracks the kept objects among some rows again. The context must be empty.</summary>
    public Task AttachKeptAsync(IEnumerable<EntityKey> rows) => AttachAsync(rows.Where(_objects.ContainsKey));

    /// <summary>Tracks some rows with their stored values, and returns the entries of those that exist. The context must be empty.</summary>
    public async Task<Dictionary<EntityKey, EntityEntry>> AttachAsync(IEnumerable<EntityKey> rows)
    {
        var byType = rows.Distinct().ToLookup(row => db.Model.FindEntityType(row.Type)!);
        var shadows = new ShadowValues();
        // An object that a JSON document lacks must stay untracked, because an update of its members could change nothing.
        HashSet<object> missing = new(ReferenceEqualityComparer.Instance);
        List<(EntityKey Key, IEntityType Type, object Entity)> refreshed = [];
        foreach (var keys in byType)
        {
            foreach (var (key, stored) in await LoadAsync(keys.Key, keys).ConfigureAwait(false))
            {
                missing.UnionWith(OlderDocuments.MissingObjectsOf(stored));
                refreshed.Add((key, stored.Metadata, Refresh(key, stored, shadows)));
            }
            db.ChangeTracker.Clear();
        }

        foreach (var (_, type, entity) in refreshed) ClearNavigations(type, entity);
        var entries = refreshed.ToDictionary(row => row.Key, row => EntitySet.Of(db, row.Type).EntryOf(row.Entity));
        foreach (var entry in entries.Values) shadows.Restore(entry);
        var existing = entries.Values.SelectMany(ShadowValues.WithOwned).Where(entry => !missing.Contains(entry.Entity)).ToList();
        foreach (var entry in existing) entry.State = EntityState.Unchanged;
        foreach (var keys in byType.Where(keys => HasAutoInclude(keys.Key))) await LoadAsync(keys.Key, keys).ConfigureAwait(false);
        return entries;
    }

    private async Task<List<(EntityKey Key, EntityEntry Entry)>> LoadAsync(IEntityType type, IEnumerable<EntityKey> keys)
    {
        var set = EntitySet.Of(db, type);
        HashSet<EntityKey> missing = [.. keys];
        List<(EntityKey Key, EntityEntry Entry)> loaded = [];
        foreach (var batch in keys.Chunk(TableQueries.BatchSize / type.FindPrimaryKey()!.Properties.Count))
        {
            var found = await set.LoadAsync(type.FindPrimaryKey()!.Properties, [.. batch.Select(key => key.Values)], cancel).ConfigureAwait(false);
            loaded.AddRange(found.Select(entry => (Key: EntityKey.Of(entry), Entry: entry)).Where(row => missing.Remove(row.Key)));
            // The database can store a new key in another spelling, such as a padded one.
            foreach (var key in batch.Where(key => missing.Contains(key) && key.Values.Any(value => value is not (int or long or Guid))))
            {
                if (await set.FindAsync(key.Values, cancel).ConfigureAwait(false) is { } entry && !loaded.Exists(row => row.Entry.Entity == entry.Entity))
                    loaded.Add((key, entry));
            }
        }
        return loaded;
    }

    // Returns the object that stands for a loaded row from now on.
    private object Refresh(EntityKey key, EntityEntry stored, ShadowValues shadows)
    {
        foreach (var entry in ShadowValues.WithOwned(stored)) shadows.Add(entry, entry.Entity);
        if (_objects.GetValueOrDefault(key) is not { } kept || !stored.Metadata.ClrType.IsInstanceOfType(kept)) return _objects[key] = stored.Entity;

        shadows.Add(stored, kept);
        var target = EntitySet.Of(db, stored.Metadata).EntryOf(kept);
        foreach (var property in stored.Metadata.GetProperties().Where(property => !property.IsShadowProperty()))
        {
            object? value = stored.Property(property).CurrentValue;
            if (!property.GetValueComparer().Equals(target.Property(property).CurrentValue, value)) target.Property(property).CurrentValue = value;
        }
        foreach (var member in ColumnPath.ObjectsIn(stored.Metadata)) MoveObjects(member, stored.Entity, kept);
        return kept;
    }

    private static void MoveObjects(IPropertyBase member, object source, object target)
    {
        object? value = ColumnPath.ValueIn(source, [member]);
        RowCopy.Set(target, member, value);
        if (member is not INavigation { Inverse: { } owner } || value is null) return;
        foreach (object owned in member.IsCollection ? (IEnumerable)value : new[] { value }) RowCopy.Set(owned, owner, target);
    }

    // They lead to untracked objects, which EF Core would take for new rows. It fills them again with the tracked ones.
    private static void ClearNavigations(IEntityType type, object entity)
    {
        foreach (var navigation in RelatedOf(type).Where(navigation => !navigation.IsShadowProperty()))
        {
            if (ColumnPath.ValueIn(entity, [navigation]) is not { } value) continue;
            if (!navigation.IsCollection) RowCopy.Set(entity, navigation, null);
            else foreach (object related in ((IEnumerable)value).Cast<object>().ToList()) navigation.GetCollectionAccessor()!.Remove(entity, related);
        }
        foreach (var navigation in ShadowValues.OwnedNavigations(type))
        {
            if (ColumnPath.ValueIn(entity, [navigation]) is not { } value) continue;
            foreach (object owned in navigation.IsCollection ? (IEnumerable)value : new[] { value }) ClearNavigations(navigation.TargetEntityType, owned);
        }
    }

    private static IEnumerable<INavigationBase> RelatedOf(IEntityType type) =>
        [.. type.GetNavigations().Where(navigation => !navigation.ForeignKey.IsOwnership), .. type.GetSkipNavigations()];

    private static bool HasAutoInclude(IEntityType root) => root.GetDerivedTypesInclusive().SelectMany(RelatedOf).Any(navigation => navigation.IsEagerLoaded);
}
