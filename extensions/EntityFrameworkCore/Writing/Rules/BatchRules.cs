using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Runs the app's code for a whole batch: its rules after the rows are saved, and its work after the commit.</summary>
internal sealed partial class BatchRules(DeviceWrite first, DbSession session, Action<DeviceWrite> begin)
{
    private readonly DbContext _db = session.Db;
    private readonly RowsDefinition _definition = first.Family.Definition;
    private BatchCall? _call;

    /// <summary>Runs the rules, and saves their changes. The entities stay tracked for <see cref="AfterCommitAsync"/>.</summary>
    public async Task RunAsync(BatchContext context, IReadOnlyList<RowResult> rows)
    {
        if (context.Kept is not { } kept || !rows.Any(row => row.IsChanged)) return;
        _call = await CreateCallAsync(kept, rows).ConfigureAwait(false);
        await RunRulesAsync(_call).ConfigureAwait(false);
        if (_db.ChangeTracker.HasChanges()) await context.Saver.SaveAsync().ConfigureAwait(false);
    }

    /// <summary>Asks the rules about one part of a batch. Their changes are dropped, because they run again for the whole batch.</summary>
    public async Task CheckPartAsync(List<RowResult> rows)
    {
        if (_definition.Rules.Count == 0 || !rows.Exists(row => row.IsChanged)) return;
        var transaction = _db.Database.CurrentTransaction!;
        if (transaction.SupportsSavepoints) await transaction.CreateSavepointAsync(Savepoint, first.Cancel).ConfigureAwait(false);
        // The rules get new objects, so the domain events of the kept ones are still there at the end.
        await RunRulesAsync(await CreateCallAsync(new(_db, first.Cancel), rows).ConfigureAwait(false)).ConfigureAwait(false);
        _db.ChangeTracker.Clear();
        if (!transaction.SupportsSavepoints) return;
        await transaction.RollbackToSavepointAsync(Savepoint, first.Cancel).ConfigureAwait(false);
        await transaction.ReleaseSavepointAsync(Savepoint, first.Cancel).ConfigureAwait(false);
    }

    /// <summary>Runs the app's work after the commit. The write is saved whatever happens, so an exception is only logged.</summary>
    public async Task AfterCommitAsync()
    {
        if (_call is null) return;
        foreach (var work in _definition.AfterCommit)
        {
            try
            {
                await work(_call).ConfigureAwait(false);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                LogFailed(first.Family.Log, error, first.Change.UserId, first.Change.Name);
            }
        }
    }

    private async Task<BatchCall> CreateCallAsync(KeptEntities kept, IReadOnlyList<RowResult> results)
    {
        begin(first);
        var rows = results.Where(row => row.IsChanged).ToList();
        var present = rows.Where(row => !row.Write.Change.IsRemoved).Select(row => row.Identity!.Key);
        var entries = await kept.AttachAsync([.. present, .. kept.Keys]).ConfigureAwait(false);
        HashSet<EntityKey> added = [.. rows.Where(row => row.Write.IsAddition).Select(row => row.Identity!.Key)];
        HashSet<string> types = [.. rows.Select(row => row.Identity!.Key.Type)];

        List<BatchRow> changed = [];
        foreach (var row in rows)
        {
            var after = row.Write.Change.IsRemoved ? null : entries.GetValueOrDefault(row.Identity!.Key);
            // A later step's cascade can delete an added or edited row, and a new row can then get its id.
            bool isGone = after is null || (!row.Write.IsAddition && added.Contains(row.Identity!.Key));
            if (isGone && !row.Write.Change.IsRemoved) continue;
            if (row.Write.IsAddition) await FillCollectionsAsync(after!, types).ConfigureAwait(false);
            changed.Add(new(row.Before?.ShowIn(_db), after?.Entity));
        }
        return new(session, _definition.ScopeFormat.Parse(first.Scope)!, first.User, changed, first.Cancel);
    }

    private async Task RunRulesAsync(BatchCall call)
    {
        foreach (var rule in _definition.Rules)
        {
            begin(first);
            if (await rule(call).ConfigureAwait(false) is { } reason) throw Refuse.ByRule(reason);
        }
    }

    // EF Core puts the tracked rows into their parents' collections. But the other end of a new link is not among the batch's rows.
    private async Task FillCollectionsAsync(EntityEntry added, HashSet<string> changedTypes)
    {
        begin(first);
        foreach (var collection in added.Collections) collection.Metadata.GetCollectionAccessor()?.GetOrCreate(added.Entity, forMaterialization: true);
        foreach (var links in added.Metadata.GetSkipNavigations().Where(links => changedTypes.Contains(links.JoinEntityType.GetRootType().Name)))
            await added.Collection(links).LoadAsync(first.Cancel).ConfigureAwait(false);
    }

    [LoggerMessage(136, LogLevel.Error, "AfterCommit has failed for a write of user '{User}' to '{Name}'. The write is saved, and the call is not repeated")]
    private static partial void LogFailed(ILogger log, Exception error, string? user, string name);

    private const string Savepoint = "hhs_part";
}
