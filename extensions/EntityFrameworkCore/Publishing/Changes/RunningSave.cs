using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>The entities of one <c>SaveChanges</c> that can affect a scope. New entities get their keys only at its end.</summary>
internal sealed class RunningSave(QueryDependencies dependencies)
{
    private readonly List<(ScopeLookup Lookup, EntityEntry Entry)> _written = [];
    private bool _needsPass, _hasGivenUp;

    /// <summary>The rows that may leave a scope. Only a query before the save can find those scopes.</summary>
    public SavedRows Former { get; private set; } = new();

    /// <summary>The scopes of <see cref="Former"/>, or null if they are unknown.</summary>
    public IReadOnlySet<string>? FormerScopes { get; set; }

    public bool IsEmpty => _written.Count == 0 && Former.IsEmpty && !_needsPass;

    public void Collect(ChangeTracker tracker)
    {
        foreach (var entry in tracker.Entries().Where(entry => entry.State is EntityState.Added or EntityState.Modified or EntityState.Deleted))
        {
            _needsPass |= entry.State == EntityState.Deleted && dependencies.HasHiddenCascade(entry.Metadata);
            foreach (var use in dependencies.UsesOf(entry.Metadata)) Add(entry, use);
            if (_written.Count > SavedRows.KeysMax || Former.NeedsPass) GiveUp();
            if (_hasGivenUp) return;
        }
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
        var rows = new SavedRows { NeedsPass = _needsPass || (FormerScopes is null && !Former.IsEmpty) };
        rows.Scopes.UnionWith(FormerScopes ?? Enumerable.Empty<string>());
        foreach (var (lookup, entry) in _written) rows.Add(lookup, KeyOf(entry));
        return rows;
    }

    public static IEnumerable<string> ModifiedNames(EntityEntry entry) =>
        entry.Properties.Concat<MemberEntry>(entry.ComplexProperties).Where(member => member.IsModified).Select(member => member.Metadata.Name);

    private void Add(EntityEntry entry, EntityUse use)
    {
        bool canMoveRows = entry.State != EntityState.Modified || ModifiedNames(entry).Any(use.Names.Contains);
        if (canMoveRows && use.Lookups is null) _needsPass = true;
        foreach (var lookup in (canMoveRows ? use.Lookups : null) ?? use.OwnRows)
        {
            if (entry.State != EntityState.Deleted) _written.Add((lookup, entry));
            if (entry.State != EntityState.Added && canMoveRows) Former.Add(lookup, KeyOf(entry));
        }
    }

    private static object?[] KeyOf(EntityEntry entry) => [.. entry.Metadata.FindPrimaryKey()!.Properties.Select(key => entry.Property(key).CurrentValue)];
}
