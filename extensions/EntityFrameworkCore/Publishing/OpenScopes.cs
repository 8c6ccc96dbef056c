using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The scopes that have a connected device: on this instance, and through <see cref="HhsScope.OpenUntil"/> on the others.</summary>
/// <remarks>
/// An instance announces a scope before it first reads the scope's rows, and looks for open scopes after a commit. So one of the two sees each change.
/// An announcement is not withdrawn, but expires. Any thread may call this class.
/// </remarks>
internal sealed class OpenScopes(RowFamily family, DbWriteGate gate, FailureLog failures)
{
    private readonly Guid? _instance = Guid.NewGuid();
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _counts = [];   // A scope can be opened again before its closing has taken effect.
    private readonly HashSet<string> _unannounced = [];
    private readonly SemaphoreSlim _announcing = new(1, 1);
    private volatile bool _wasAnyOpenElsewhere;

    /// <summary>The scopes that are open on this instance.</summary>
    public string[] Local
    {
        get
        {
            lock (_lock) return [.. _counts.Keys];
        }
    }

    /// <summary>False if no scope is open here, and the last query found none elsewhere.</summary>
    public bool IsAnyKnown => HasLocal || _wasAnyOpenElsewhere;

    private bool HasLocal
    {
        get
        {
            lock (_lock) return _counts.Count > 0;
        }
    }

    /// <summary>Counts a scope as open, until <see cref="Remove"/>. Returns true if it was open here already.</summary>
    public bool Add(string scope) => Count(scope, 1) > 1;

    public void Remove(string scope) => Count(scope, -1);

    /// <summary>Returns true if a scope with this row is open on any instance.</summary>
    public bool Contains(string scope, HhsScope row) => IsLocal(scope) || (row.OpenUntil > DateTime.UtcNow && row.OpenOn != _instance);

    public async Task<bool> AnyAsync(DbContext db, CancellationToken cancel) =>
        HasLocal || (_wasAnyOpenElsewhere = await Elsewhere(db).AnyAsync(cancel).ConfigureAwait(false));

    /// <summary>Returns the open scopes of all instances.</summary>
    public async Task<string[]> AllAsync(DbContext db, CancellationToken cancel) =>
        [.. Local.Union(await Elsewhere(db).Select(row => row.Scope).ToListAsync(cancel).ConfigureAwait(false))];

    /// <summary>Returns those of the scopes that are open on any instance.</summary>
    public async Task<List<string>> FilterAsync(DbContext db, IEnumerable<string> scopes, CancellationToken cancel)
    {
        var byIsLocal = scopes.ToLookup(IsLocal);
        List<string> open = [.. byIsLocal[true]];
        foreach (string[] batch in byIsLocal[false].Chunk(TableQueries.BatchSize))
        {
            List<Guid> ids = [.. batch.Select(family.Scopes.IdOf)];
            open.AddRange(await Elsewhere(db).Where(row => ids.Contains(row.Id)).Select(row => row.Scope).ToListAsync(cancel).ConfigureAwait(false));
        }
        return open;
    }

    /// <summary>Announces a scope if it is newly open here. All other new scopes go with it, so many devices that connect at once cost few writes.</summary>
    public Task AnnounceAsync(string scope, CancellationToken cancel)
    {
        lock (_lock)
        {
            if (!_unannounced.Contains(scope)) return Task.CompletedTask;
        }
        return AnnounceAllAsync(cancel);
    }

    /// <summary>Repeats the announcements before they expire, until the host stops.</summary>
    public async Task RenewAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RenewEvery, stop).ConfigureAwait(false);
            lock (_lock) _unannounced.UnionWith(_counts.Keys);
            try
            {
                await AnnounceAllAsync(stop).ConfigureAwait(false);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                failures.Report(this, error);
            }
        }
    }

    private async Task AnnounceAllAsync(CancellationToken cancel)
    {
        await _announcing.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            string[] scopes;
            lock (_lock) scopes = [.. _unannounced];
            foreach (string[] batch in scopes.Chunk(TableQueries.BatchSize))
            {
                await using var session = family.OpenDb();
                await gate.RunAsync(session.Db, () => WriteAsync(session.Db, batch, cancel), cancel).ConfigureAwait(false);
                lock (_lock) _unannounced.ExceptWith(batch);
            }
            failures.Clear(this);
        }
        finally
        {
            _announcing.Release();
        }
    }

    private async Task<int> WriteAsync(DbContext db, string[] scopes, CancellationToken cancel)
    {
        List<Guid> ids = [.. scopes.Select(family.Scopes.IdOf)];
        var rows = db.Set<HhsScope>().Where(row => ids.Contains(row.Id));
        await family.Scopes.EnsureAsync(db, scopes, cancel).ConfigureAwait(false);
        DateTime? now = DateTime.UtcNow, until = now + ExpiresAfter;
        var instance = _instance;
        return await rows.ExecuteUpdateAsync(set => set
            .SetProperty(row => row.OpenOn, row => row.OpenUntil > now && row.OpenOn != instance ? null : instance)
            .SetProperty(row => row.OpenUntil, until), cancel).ConfigureAwait(false);
    }

    private IQueryable<HhsScope> Elsewhere(DbContext db)
    {
        var (familyId, instance, now) = (family.Id, _instance, DateTime.UtcNow);
        return db.Set<HhsScope>().Where(row => row.FamilyId == familyId && row.OpenUntil > now && row.OpenOn != instance);
    }

    private bool IsLocal(string scope)
    {
        lock (_lock) return _counts.ContainsKey(scope);
    }

    // Returns the new count.
    private int Count(string scope, int amount)
    {
        lock (_lock)
        {
            int before = _counts.Count;
            _counts.Remove(scope, out int count);
            if (count + amount > 0) _counts[scope] = count + amount;
            if (amount > 0) _unannounced.Add(scope);
            PublishingMetrics.OpenScopes.Add(_counts.Count - before, PublishingMetrics.TagOf(family));
            return count + amount;
        }
    }

    private static readonly TimeSpan RenewEvery = TimeSpan.FromMinutes(2), ExpiresAfter = TimeSpan.FromMinutes(5);
}
