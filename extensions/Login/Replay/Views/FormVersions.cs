using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Finds the new version of each item that a replay has left unchanged, so that a form which shows the item can still be saved.</summary>
/// <remarks>
/// Saving a form writes its differences from the item at the form's version. So two versions are interchangeable only if their items are equal.
/// Items are compared at two moments: after this device's last write, and with all writes that have arrived since.
/// </remarks>
internal sealed class FormVersions
{
    private readonly IReadOnlyList<string> _keys = [];
    private readonly List<StoredItem> _before = [];

    /// <summary>Reads the items that the replaced entries have written, from a log that has those entries.</summary>
    public FormVersions(ReplicatedObject old, IReadOnlyCollection<ContentHash> replaced)
    {
        if (old is not ReplicatedRecord record || replaced.Count == 0) return;
        var kept = record.Scope.Log.VersionWithout(replaced, record.Scope.Log.Count);
        var moments = MomentsOf(record.Scope.Log, replaced);
        _keys = MapItems.KeysOf([.. moments.SelectMany(moment => record.FieldsBetween(kept, moment))]);
        _before = Read(record, moments);
    }

    /// <summary>Returns the pairs of versions at which an item is equal in the old and the new log.</summary>
    public IEnumerable<(string Key, string Old, string New)> Match(ReplicatedObject reopened, IEnumerable<ContentHash> written)
    {
        if (_before.Count == 0) return [];
        var record = (ReplicatedRecord)reopened;
        return from old in _before
            join now in Read(record, MomentsOf(record.Scope.Log, written)) on old.Key equals now.Key
            where old.ToText().AsSpan().SequenceEqual(now.ToText())
            select (old.Key, old.Version!, now.Version!);
    }

    private List<StoredItem> Read(ReplicatedRecord record, DagVersion[] moments)
    {
        var query = new FormMessages.WithVersions(new MapMessages.Get(_keys));
        return [.. moments.SelectMany(moment => (IReadOnlyList<StoredItem>)query.Answer(record, moment))];
    }

    private static DagVersion[] MomentsOf(DagLog log, IEnumerable<ContentHash> ownWrites)
    {
        int last = ownWrites.Select(hash => log.TryIndex(hash, out int entry) ? entry : -1).DefaultIfEmpty(-1).Max();
        bool isLatest = last < 0 || log.FrontierVersion.Tips.SequenceEqual([last]);
        return isLatest ? [log.FrontierVersion] : [log.VersionOf(last), log.FrontierVersion];
    }
}
