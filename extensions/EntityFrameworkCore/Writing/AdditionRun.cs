using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore;

/// <summary>Applies consecutive additions of a device's backlog in one database transaction, because most statements can then serve them all.</summary>
/// <remarks>
/// <para>Each addition is still a write of its own. It is judged and saved after the earlier ones, and has its own receipt, which commits with it.</para>
/// <para>
/// The run never refuses, and is never repeated. If anything goes wrong, it is rolled back, and each write gets its own <see cref="WriteTransaction"/>.
/// That also finds the receipts of a commit whose outcome is unknown.
/// </para>
/// <para>Edits and deletions are left out. One could free a key that a later write takes, which a deferred foreign key would not notice.</para>
/// </remarks>
internal sealed class AdditionRun
{
    private readonly List<DeviceWrite> _additions;
    private readonly RowFamily _family;
    private readonly string _scope;
    private readonly CancellationToken _cancel;
    private readonly List<RowResult> _saved = [];

    private AdditionRun(List<DeviceWrite> additions) =>
        (_additions, _family, _scope, _cancel) = (additions, additions[0].Family, additions[0].Scope, additions[0].Cancel);

    /// <summary>Applies the first few writes, or all, and returns their number. After a 0 or an exception, the writes must be applied singly.</summary>
    /// <param name="writes">Writes with one scope and user, and with different keys. There are at most <see cref="TableQueries.BatchSize"/>.</param>
    public static Task<int> ApplyAsync(IEnumerable<DeviceWrite> writes) =>
        writes.TakeWhile(MayJoin).ToList() is [_, ..] additions ? new AdditionRun(additions).RunAsync() : Task.FromResult(0);

    // The app's work after a commit needs the write's own context. A waiting write would probably fail again.
    private static bool MayJoin(DeviceWrite write) =>
        write is { IsAddition: true, Change.IsInTransaction: false, Family.Definition.AfterCommit.Count: 0 }
        && !write.Family.Waiting.Contains(ReceiptId.Of(write.Change));

    private async Task<int> RunAsync()
    {
        var scopeLock = await ScopeLock.PrepareAsync(_additions[0]).ConfigureAwait(false);
        var session = _family.OpenDb();
        await using (session.ConfigureAwait(false))
        {
            var strategy = session.Db.Database.CreateExecutionStrategy();
            if (!await strategy.ExecuteAsync(_ => TryOnceAsync(session, scopeLock), _cancel).ConfigureAwait(false)) return 0;
            await _family.Files.ShareAsync(_scope, [.. _saved.SelectMany(row => row.Files).Distinct()], _cancel).ConfigureAwait(false);
            return _saved.Count;
        }
    }

    // The execution strategy must not see an error, because it would repeat the run with a context that has been used.
    private async Task<bool> TryOnceAsync(DbSession session, ScopeLock scopeLock)
    {
        try
        {
            var gate = _family.Services.GetRequiredService<DbWriteGate>();
            return await gate.RunForDeviceAsync(session.Db, _scope, CommitAsync, _cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false;
        }

        Task<bool> CommitAsync() => WriteIsolation.RunAsync(session.Db, () => TryCommitAsync(session, scopeLock), _cancel);
    }

    private async Task<bool> TryCommitAsync(DbSession session, ScopeLock scopeLock)
    {
        var db = session.Db;
        var transaction = await scopeLock.BeginAsync(db, isDeletion: false).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            var ids = _additions.Select(write => ReceiptId.Of(write.Change));
            if (await db.Set<HhsWrite>().WhereIn(receipt => receipt.Id, ids).AnyAsync(_cancel).ConfigureAwait(false)) return false;
            int saved = await new Savepoints().AvoidAsync(db, () => SaveAsync(session)).ConfigureAwait(false);
            await scopeLock.TryRaiseAsync(db, saved - 1).ConfigureAwait(false);
            await transaction.CommitAsync(_cancel).ConfigureAwait(false);
            return true;
        }
    }

    private async Task<int> SaveAsync(DbSession session)
    {
        var keys = _additions.Select(write => write.Change.Key);
        int count = await _family.Keys.BufferAsync(session.Db, keys, () => SaveRowsAsync(session), _cancel).ConfigureAwait(false);
        foreach (var row in _saved) new BatchReceipts(new([row.Write])).AddApplied(session.Db, [row]);
        await session.Db.SaveChangesAsync(_cancel).ConfigureAwait(false);
        return count;
    }

    // The first row shows the pace, so that the next batch takes no more rows than fit into the time.
    private async Task<int> SaveRowsAsync(DbSession session)
    {
        long start = _family.Clock.GetTimestamp();
        for (double fitting = 1; fitting >= 1 && _saved.Count < _additions.Count;)
        {
            List<DeviceWrite> rows = [.. NextBatch().Take((int)Math.Min(fitting, _additions.Count))];
            var batch = new WriteBatch(rows) { Trial = new([rows]) };
            _saved.AddRange(await new BatchWriter(batch, session, new(), _ => _cancel.ThrowIfCancellationRequested()).WriteAsync().ConfigureAwait(false));
            session.Db.ChangeTracker.Clear();
            fitting = _saved.Count * ((DurationMax / _family.Clock.GetElapsedTime(start)) - 1);
        }
        return _saved.Count;
    }

    // The rows of a batch share the queries of their checks. So they must not depend on each other, and a rule for batches must see each write alone.
    private IEnumerable<DeviceWrite> NextBatch()
    {
        var rest = _additions.Skip(_saved.Count);
        var table = _family.TableOf(_additions[_saved.Count].Change.Key);
        bool isAlone = table is null || _family.Definition.Rules.Count > 0 || table.SettableColumns.Any(column => References.Accepts(column, table));
        return isAlone ? rest.Take(1) : rest.TakeWhile(write => _family.TableOf(write.Change.Key) == table);
    }

    /// <summary>The time after which a run should end, because other writers may wait for its locks.</summary>
    public static readonly TimeSpan DurationMax = TimeSpan.FromMilliseconds(200);
}
