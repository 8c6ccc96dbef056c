using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Runs the app's rules for a whole batch after its rows are saved, and saves the changes that the rules make.</summary>
internal sealed class BatchRules(WriteBatch batch, DbSession session, RowSaver saver, Action<DeviceWrite> begin)
{
    private readonly DbContext _db = session.Db;
    private readonly DeviceWrite _first = batch.First;

    public async Task RunAsync(List<RowWriter> rows)
    {
        var definition = _first.Family.Definition;
        if (definition.Rules.Count == 0 || !rows.Exists(row => row.IsChanged)) return;
        List<BatchRow> changed = [];
        foreach (var row in rows.Where(row => row.IsChanged))
        {
            begin(row.Write);
            var after = row.Write.Change.IsRemoved ? null : await row.ReloadAsync().ConfigureAwait(false);
            if (row.Before is null) await FillCollectionsAsync(after!, rows).ConfigureAwait(false);
            changed.Add(new(row.Before, after?.Entity));
        }

        begin(_first);
        var call = new BatchCall(session, definition.ScopeFormat.Parse(_first.Scope)!, _first.User, changed, _first.Cancel);
        foreach (var rule in definition.Rules)
        {
            if (await rule(call).ConfigureAwait(false) is { } reason) throw Refuse.ByRule(reason);
        }
        if (_db.ChangeTracker.HasChanges()) await saver.SaveAsync().ConfigureAwait(false);
        _db.ChangeTracker.Clear();
    }

    // EF Core puts the loaded rows into their parents' collections. But the other end of a new link is not among the batch's rows.
    private async Task FillCollectionsAsync(EntityEntry added, List<RowWriter> rows)
    {
        foreach (var collection in added.Collections) collection.Metadata.GetCollectionAccessor()?.GetOrCreate(added.Entity, forMaterialization: true);
        foreach (var links in added.Metadata.GetSkipNavigations().Where(links => rows.Exists(row => row.Table.EntityType.Name == links.JoinEntityType.Name)))
            await added.Collection(links).LoadAsync(_first.Cancel).ConfigureAwait(false);
    }
}
