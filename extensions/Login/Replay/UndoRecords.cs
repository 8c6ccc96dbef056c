using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Stores which writes each undo, redo, revert or restore of a device has taken back. Its entries alone do not show that.</summary>
/// <remarks>
/// A record has the ids of the undone writes, under the mark that all entries of the undo carry. A replay keeps both ids and marks.
/// The records stay as long as the log, because a restored server can ask for any write again. They are much smaller than the entries that they name.
/// </remarks>
/// <param name="journal">The device's store.</param>
/// <param name="source">The collection's object.</param>
internal sealed class UndoRecords(IJournal journal, ReplicatedObject source)
{
    private readonly Dictionary<string, HashSet<string>?> _undoneByMark = new(StringComparer.Ordinal);

    /// <summary>Stores the record of an undo that is about to be written with the given mark.</summary>
    /// <exception cref="JournalException">The store has failed.</exception>
    public void Add(string mark, PatchMessages.Patching undo)
    {
        string[] ids = [.. EntriesUndoneBy(undo).Select(entry => WriteIds.WithoutRevision(WriteIds.Of(source, entry)))];
        if (ids.Length > 0) journal.PutSetting(PrefixOf(source.Id) + mark, ToBytes(ids));
    }

    /// <summary>Returns the ids of the writes that an entry takes back, or null if the entry has no record.</summary>
    public IReadOnlySet<string>? FindUndone(int entry)
    {
        if (source.Scope.StampOf(entry)?.Mark is not { } mark) return null;
        if (_undoneByMark.TryGetValue(mark, out var known)) return known;
        bool isStored = journal.TryGetSetting(PrefixOf(source.Id) + mark, out var stored);
        return _undoneByMark[mark] = isStored ? [.. Encoding.UTF8.GetString(stored.Span).Split(' ')] : null;
    }

    /// <summary>Returns whether an entry takes other writes back. A revert or restore of an earlier release shows that only by its mark.</summary>
    public bool IsUndo(int entry) => FindUndone(entry) is not null || source.Scope.StampOf(entry) is { IsUndo: true };

    /// <summary>Returns the first entry from <paramref name="start"/> to before <paramref name="end"/> that has a record, or null if none has.</summary>
    public int? FindFirstUndo(int start, int end)
    {
        string prefix = PrefixOf(source.Id);
        var marks = journal.Settings(prefix).Select(setting => setting.Key[prefix.Length..]).ToHashSet(StringComparer.Ordinal);
        for (int entry = start; entry < end && marks.Count > 0; entry++)
        {
            if (source.Scope.StampOf(entry)?.Mark is { } mark && marks.Contains(mark)) return entry;
        }
        return null;
    }

    /// <summary>Returns the settings that copy the records which were found so far to the collection's next generation.</summary>
    public IEnumerable<(string Name, byte[]? Value)> SettingsFor(ContentHash next) =>
        _undoneByMark.Where(undo => undo.Value is not null).Select(undo => (PrefixOf(next) + undo.Key, (byte[]?)ToBytes(undo.Value!)));

    /// <summary>Returns the removal of all records of an object.</summary>
    public static IEnumerable<(string Name, byte[]? Value)> RemovalOf(ContentHash id, IJournal journal) =>
        journal.Settings(PrefixOf(id)).Select(setting => (setting.Key, (byte[]?)null));

    private DagLog Log => source.Scope.Log;

    // Unknown entries are left out here, and make the undo itself fail.
    private IEnumerable<int> EntriesUndoneBy(PatchMessages.Patching undo) => undo switch
    {
        PatchMessages.Undo(var entries) => entries.Select(hash => Log.TryIndex(hash, out int entry) ? entry : -1).Where(entry => entry >= 0),
        PatchMessages.Revert(var version, var before) => EntriesBetween(before, version),
        PatchMessages.Restore(var version) => EntriesBetween(version, Log.Frontier),
        _ => [],
    };

    private IReadOnlyList<int> EntriesBetween(Position after, Position upTo) =>
        Log.TryVersion(after, out var start) && Log.TryVersion(upTo, out var end) ? Log.EntriesBetween(start, end) : [];

    private static byte[] ToBytes(IEnumerable<string> ids) => Encoding.UTF8.GetBytes(string.Join(' ', ids));

    private static string PrefixOf(ContentHash id) => $"{LoginDeviceKeys.Undone}{id}/";
}
