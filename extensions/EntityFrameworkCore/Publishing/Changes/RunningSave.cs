using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>The entities of one <c>SaveChanges</c> that can affect a scope. New entities get their keys only at its end.</summary>
internal sealed class RunningSave(QueryDependencies dependencies)
{
    private readonly List<(ScopeLookup Lookup, bool IsWhole, EntityEntry Entry)> _written = [];
    private bool _needsPass, _hasGivenUp, _hasLateChanges;

    /// <summary>The rows that may leave a scope. Only a query before the save can find those scopes.</summary>
    public SavedRows Former { get; private set; } = new();

    /// <summary>The scopes of <see cref="Former"/>, or null if they are unknown.</summary>
    public ChangedScopes? FormerScopes { get; set; }

    public bool IsEmpty => _written.Count == 0 && Former.IsEmpty && !_needsPass;

    public void Collect(ChangeTracker tracker)
    {
        foreach (var entry in tracker.Entries().Where(IsChanged))
        {
            _needsPass |= entry.State == EntityState.Deleted && dependencies.HasHiddenCascade(entry.Metadata);
            foreach (var use in dependencies.UsesOf(entry.Metadata)) Add(entry, use);
            if (_written.Count > SavedRows.KeysMax || Former.NeedsPass) GiveUp();
            if (_hasGivenUp) return;
        }
    }

    /// <summary>Watches for the entities that change after <see cref="Collect"/>, as in an interceptor of the app that runs later.</summary>
    public void Watch(ChangeTracker tracker)
    {
        tracker.Tracked += NoteLateChange;
        tracker.StateChanged += NoteLateChange;
    }

    public void StopWatching(ChangeTracker tracker)
    {
        tracker.Tracked -= NoteLateChange;
        tracker.StateChanged -= NoteLateChange;
    }

    /// <summary>Drops the entities, and asks for a pass over all open scopes instead.</summary>
    public void GiveUp()
    {
        (_needsPass, _hasGivenUp, Former) = (true, true, new());
        _written.Clear();
    }

    /// <summary>Call it after the save has succeeded.</summary>
    public SavedRows Finish()
    {
        var rows = new SavedRows { NeedsPass = _needsPass || (FormerScopes is null && !Former.IsEmpty), HasUnknownRows = _hasLateChanges };
        if (FormerScopes is not null) rows.Known.Add(FormerScopes);
        foreach (var (lookup, isWhole, entry) in _written) rows.Add(lookup, isWhole, KeyOf(entry));
        return rows;
    }

    public static IEnumerable<string> ModifiedNames(EntityEntry entry) =>
        entry.Properties.Concat<MemberEntry>(entry.ComplexProperties).Where(member => member.IsModified).Select(member => member.Metadata.Name);

    private void Add(EntityEntry entry, EntityUse use)
    {
        bool canMoveRows = entry.State != EntityState.Modified || use.ReadsComputed || ModifiedNames(entry).Any(use.Names.Contains);
        if (canMoveRows && use.Lookups is null) _needsPass = true;
        bool isWhole = canMoveRows && CanMoveUnknownRows(entry, use);
        foreach (var lookup in (canMoveRows ? use.Lookups : null) ?? use.OwnRows)
        {
            if (entry.State != EntityState.Deleted) _written.Add((lookup, isWhole, entry));
            if (entry.State != EntityState.Added && canMoveRows) Former.Add(lookup, isWhole, KeyOf(entry));
        }
    }

    // The rows that an addition brings are looked up after the commit. Those that other changes take away could change between the lookup and the save.
    private bool CanMoveUnknownRows(EntityEntry entry, EntityUse use) => entry.State switch
    {
        EntityState.Added => use.Reach == MoveReach.Scope,
        EntityState.Deleted => use.Reach != MoveReach.OwnRow || dependencies.HasUsedDependents(entry.Metadata),
        _ => use.Reach != MoveReach.OwnRow,
    };

    private void NoteLateChange(object? sender, EntityEntryEventArgs change) =>
        _hasLateChanges |= IsChanged(change.Entry) && dependencies.UsesOf(change.Entry.Metadata).Any();

    private static bool IsChanged(EntityEntry entry) => entry.State is EntityState.Added or EntityState.Modified or EntityState.Deleted;

    private static object?[] KeyOf(EntityEntry entry) => [.. entry.Metadata.FindPrimaryKey()!.Properties.Select(key => entry.Property(key).CurrentValue)];
}
