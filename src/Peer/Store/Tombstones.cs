using Hhs.Actors.Journal;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Store;

/// <summary>The entries, objects and settings that were deleted since the last compaction, and whose old records are still in the file.</summary>
/// <remarks>
/// A compaction overwrites the old records, and a disk may write those sectors in any order. So a crash can destroy the record of a deletion,
/// and spare the record of the deleted data. The compaction therefore repeats the deletions at the end of the file first.
/// </remarks>
internal sealed class Tombstones
{
    private readonly HashSet<(ContentHash Object, ContentHash Entry)> _entries = [];
    private readonly HashSet<ContentHash> _objects = [];
    private readonly HashSet<string> _settings = new(StringComparer.Ordinal);

    public void AddEntry(ContentHash objectId, ContentHash entry) => _entries.Add((objectId, entry));

    public void AddObject(ContentHash objectId) => _objects.Add(objectId);

    public void AddSetting(string name) => _settings.Add(name);

    /// <summary>Returns the deletions of all that has not been stored again.</summary>
    public IEnumerable<StoredChange> Deletions(IJournal present)
    {
        foreach (var entries in _entries.Where(each => !present.Contains(each.Object, each.Entry)).GroupBy(each => each.Object, each => each.Entry))
            yield return new StoredChange.Replaced(new(entries.Key, entries.ToHashSet(), [], []));
        foreach (var id in _objects.Where(id => present.BytesOf(id) == 0)) yield return new StoredChange.Dropped(id);
        foreach (string name in _settings.Where(name => !present.TryGetSetting(name, out _))) yield return new StoredChange.Setting(name, null);
    }
}
