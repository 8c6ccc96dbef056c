using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The logs of one group in the journal. A commit has three steps: <see cref="Take"/>, <see cref="Prepare"/> and <see cref="Finish"/>.</summary>
/// <remarks>Not thread-safe. After a failed commit, open a new store.</remarks>
internal sealed class GroupStore : IGroupStore
{
    private readonly IJournal _journal;
    private readonly ContentHash _group;
    private readonly Action? _requireOwnership;
    private readonly SortedDictionary<string, GroupLog> _logs = new(StringComparer.Ordinal);
    private readonly List<GroupLogs.Listed> _dropped = [];   // The logs that were dropped since the last commit began.
    private readonly List<GroupLogs.Listed> _obsolete = [];   // The logs that can be deleted at any time.
    private readonly long _owner;   // It differs between the nodes that have had the group. It is 0 in a store of one process.
    private long _lastGeneration;

    /// <summary>The changes of one commit.</summary>
    internal sealed record Changes(IReadOnlyList<(GroupLog Log, List<JournalEntry> Entries)> Appended, IReadOnlyList<GroupLogs.Listed> Dropped);

    /// <summary>Becomes the only writer of the group's logs, and reads their summaries.</summary>
    /// <param name="journal">The journal.</param>
    /// <param name="group">The group's id.</param>
    /// <param name="requireOwnership">See <see cref="ObjectMachineSetup.RequireOwnership"/>.</param>
    /// <param name="isReadOnly">True to leave the logs to their present writer. Such a store must not be committed.</param>
    public GroupStore(IJournal journal, ContentHash group, Action? requireOwnership = null, bool isReadOnly = false)
    {
        (_journal, _group, _requireOwnership) = (journal, group, requireOwnership);
        foreach (var listed in GroupLogs.Of(journal, group).OrderByDescending(listed => listed.Generation))
        {
            _lastGeneration = Math.Max(_lastGeneration, listed.Generation);
            Epoch? epoch = isReadOnly ? null : journal.Acquire(listed.Id);
            _owner = (epoch?.Number ?? 0) % OwnersMax;
            if (_logs.ContainsKey(listed.Name) || !journal.TryGetSummary(listed.Id, out var summary)) _obsolete.Add(listed);
            else _logs.Add(listed.Name, new(journal, listed, summary) { Epoch = epoch });
        }
        // A former owner may have taken a log from the present one. It must not write.
        if (_logs.Count > 0) requireOwnership?.Invoke();
    }

    public IReadOnlyCollection<string> Logs => [.. _logs.Where(log => log.Value.Count > 0).Select(log => log.Key)];

    public bool HasChanges => _dropped.Count > 0 || _logs.Values.Any(log => log.HasUnstored);

    /// <summary>The logs that may have entries in the journal.</summary>
    public IEnumerable<GroupLogs.Listed> Listed =>
        _logs.Values.Where(log => log.Epoch is not null).Select(log => log.Listed).Concat(_dropped).Concat(_obsolete);

    public int CountOf(string log) => _logs.TryGetValue(log, out var found) ? found.Count : 0;

    /// <summary>Returns the id of a log's object in the journal.</summary>
    public ContentHash IdOf(string log) => _logs[log].Listed.Id;

    public ReadOnlyMemory<byte> Read(string log, int position)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, CountOf(log));
        return _logs[log].Read(position);
    }

    public int Append(string log, ReadOnlyMemory<byte> record)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(record.Length, IGroupStore.RecordBytesMax);
        if (!_logs.TryGetValue(log, out var found)) _logs.Add(log, found = new(_journal, new(_group, NextGeneration(), log), stored: null));
        found.Append(record.Span);
        return found.Count - 1;
    }

    public void Drop(string log)
    {
        if (_logs.Remove(log, out var dropped)) _dropped.Add(dropped.Listed);
    }

    /// <summary>Begins a commit with all changes so far.</summary>
    public Changes Take()
    {
        var changes = new Changes([.. _logs.Values.Where(log => log.HasUnstored).Select(log => (log, log.TakeUnstored()))], [.. _dropped]);
        _dropped.Clear();
        return changes;
    }

    /// <summary>Lists the new logs in the journal, and returns the batches that must be appended together.</summary>
    /// <exception cref="JournalException">The commit has failed.</exception>
    public IReadOnlyList<ObjectBatch> Prepare(Changes changes)
    {
        GroupLog[] added = [.. changes.Appended.Select(each => each.Log).Where(log => log.Epoch is null)];
        if (added.Length > 0)
        {
            // A node that takes the group over after the check finds the settings, and fences these logs too.
            GroupLogs.Add(_journal, added.Select(log => log.Listed));
            foreach (var log in added) log.Epoch = _journal.Acquire(log.Listed.Id);
            _requireOwnership?.Invoke();
        }
        return [.. changes.Appended.Select(each => new ObjectBatch(each.Log.Listed.Id, each.Entries, each.Log.Epoch!.Value))];
    }

    /// <summary>Ends a commit whose batches are stored, and deletes the dropped logs.</summary>
    public void Finish(Changes changes)
    {
        foreach (var (log, entries) in changes.Appended) log.MarkStored(entries);
        _obsolete.AddRange(changes.Dropped);
        try
        {
            DeleteObsolete();
        }
        catch (JournalException)   // The records are stored, so the commit must not fail. The next commit tries again.
        {
        }
    }

    /// <summary>Deletes the logs whose drop is committed.</summary>
    /// <exception cref="JournalException">Some of them are left.</exception>
    public void DeleteObsolete()
    {
        // The oldest go first. Otherwise a crash could bring back a log from before an earlier deletion.
        foreach (var log in _obsolete.OrderBy(log => log.Generation).ToArray())
        {
            Delete(log);
            _obsolete.Remove(log);
        }
    }

    // A former owner may still begin or drop a log of the same name. With its own generation, it cannot touch the present owner's.
    private long NextGeneration() => _lastGeneration = _owner == 0 ? _lastGeneration + 1 : (((_lastGeneration / OwnersMax) + 1) * OwnersMax) + _owner;

    private void Delete(GroupLogs.Listed log)
    {
        try
        {
            GroupLogs.Drop(_journal, log);
        }
        // A former owner may have acquired the log late. Only the present owner takes it back, so it is checked before and after.
        catch (JournalException refused) when (refused.Fault == JournalFault.Fenced && _requireOwnership is not null)
        {
            _requireOwnership();
            _journal.Acquire(log.Id);
            _requireOwnership();
            GroupLogs.Drop(_journal, log);
        }
    }

    private const long OwnersMax = 1_000_000;
}
