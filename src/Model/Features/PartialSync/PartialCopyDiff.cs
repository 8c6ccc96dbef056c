using System.Diagnostics;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>The change of a partial copy when it moves to a newer snapshot, in a form that can be reported to subscribers.</summary>
/// <remarks>
/// The class builds a temporary log with the common data first, and the old-only and new-only data on two concurrent branches.
/// Both copies are then versions of one object, so the data type's own code computes the difference.
/// Items that merely left the range are not reported, because they were not deleted. No entry is ignored, because permissions were already checked.
/// </remarks>
internal sealed class PartialCopyDiff : IPayloadSource
{
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly DagLog _log = new();
    private readonly bool _isAuthored;

    private PartialCopyDiff(ReplicatedObject source, IReadOnlyList<SnapshotRange> ranges)
    {
        _log.TrustAllEntries();
        var create = source.Scope.PayloadOf(0);
        if (!source.Scope.Types.TryGet(source.TypeId, out var type)) throw new UnreachableException("the type of an open object");
        Object = type.Open(new(source.Id, _log, this, source.Scope.Types, source.Scope.Foreign)
        {
            PartialData = new PartialCopyExtent(ranges, "a part"), Rules = source.Scope.Rules, ComparedCopy = source,
        }, create);
        _isAuthored = PartialCopyLog.AuthorityOf(Object) is not null;
        _payloads.Add(source.Id, create);
        _log.Append(new(source.Id, Position.Empty, source.Id), [.. Object.TagsOfCreate().Where(tag => tag.Key == ReplicatedObject.ObservesKey)]);
    }

    /// <summary>A temporary object that contains both the old and the new partial copy as versions.</summary>
    public ReplicatedObject Object { get; }

    /// <summary>The version of <see cref="Object"/> that equals the old partial copy.</summary>
    public DagVersion Before { get; private set; } = DagVersion.Empty;

    /// <summary>The version of <see cref="Object"/> that equals the new partial copy.</summary>
    public DagVersion After { get; private set; } = DagVersion.Empty;

    public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

    /// <summary>Compares two partial copies of one object.</summary>
    /// <param name="before">The partial copy that starts from the earlier snapshot.</param>
    /// <param name="at">The version of <paramref name="before"/> to compare.</param>
    /// <param name="after">The new partial copy, which is compared at its latest version.</param>
    /// <exception cref="MissingDependencyException">A referenced object, such as the permissions object, is not available locally.</exception>
    public static PartialCopyDiff Between(ReplicatedObject before, DagVersion at, ReplicatedObject after)
    {
        SnapshotRange[] oldRanges = [.. ContentOf(before)], newRanges = [.. ContentOf(after)];
        if (after is ReplicatedLog now) return CompareLogs((ReplicatedLog)before, at, now, newRanges);
        var change = new PartialCopyDiff(after, [.. oldRanges, .. newRanges]);
        if (after is ReplicatedSequence or ReplicatedText) change.CompareRuns(oldRanges, newRanges);
        else change.CompareItems(before, at, after, newRanges);
        return change;
    }

    private static IEnumerable<SnapshotRange> ContentOf(ReplicatedObject partialCopy) =>
        ((PartialCopyExtent)partialCopy.Scope.PartialData!).Ranges.Where(range => range.Collection != StateNames.Authority);

    private void CompareItems(ReplicatedObject before, DagVersion at, ReplicatedObject after, SnapshotRange[] newRanges)
    {
        Dictionary<string, StateItem> old = ItemsOf(before, at), now = ItemsOf(after, after.Scope.Log.FrontierVersion);
        // For a counter, treat no item as common to both copies.
        // One of its items is the total, which depends on all the per-author sums, so the items cannot be compared one by one.
        var common = after is ReplicatedCounter ? [] : old.Where(item => !IsInNewRange(item.Value) || IsUnchanged(item.Key, item.Value)).ToDictionary();
        var shared = AppendItems(common.Values, _log.Frontier, newRanges[0]);
        Before = VersionOf(AppendItems(old.Where(item => !common.ContainsKey(item.Key)).Select(item => item.Value), shared, newRanges[0]));
        After = VersionOf(AppendItems(now.Where(item => !common.ContainsKey(item.Key)).Select(item => item.Value), shared, newRanges[0]));

        bool IsInNewRange(StateItem item) => newRanges.Any(range => range.Covers(item.Key));

        bool IsUnchanged(string key, StateItem item) => now.TryGetValue(key, out var same) && same.Value.Span.SequenceEqual(item.Value.Span);

        Dictionary<string, StateItem> ItemsOf(ReplicatedObject partialCopy, DagVersion version)
        {
            var items = partialCopy.StateAt(version).FirstOrDefault(each => each.Name == newRanges[0].Collection)?.Items() ?? [];
            return items.ToDictionary(item => Convert.ToHexString(item.Key.Span), StringComparer.Ordinal);
        }
    }

    // Appends made-up entries that reproduce the snapshot items on top of a position, and returns the new heads.
    // Entries that write the same field are appended as concurrent entries.
    private Position AppendItems(IEnumerable<StateItem> items, Position on, SnapshotRange template)
    {
        var lanes = PartialCopyLog.AppendInLanes(SyntheticEntry.Of(Object, template with { Items = [.. items] }), on, (entry, prev) =>
            Append(entry.Name, entry.Payload, prev));
        return lanes.Count == 0 ? on : Position.Of([.. lanes]);
    }

    // Models the change of a list or text as one edit, which replaces everything between the common prefix and the common suffix.
    private void CompareRuns(SnapshotRange[] oldRanges, SnapshotRange[] newRanges)
    {
        AppendItems(oldRanges.SelectMany(range => range.Items), _log.Frontier, newRanges[0]);
        Before = _log.FrontierVersion;
        foreach (var operation in Object is ReplicatedSequence list ? RunEdits.Of(list, newRanges[0]) : RunEdits.Of((ReplicatedText)Object, newRanges[0]))
            Append(CanonicalJson.Hash(operation), operation, _log.Frontier);
        After = _log.FrontierVersion;
    }

    private static PartialCopyDiff CompareLogs(ReplicatedLog before, DagVersion at, ReplicatedLog after, SnapshotRange[] newRanges)
    {
        LogRecord[] old = RecordsOf(before, at), now = RecordsOf(after, after.Scope.Log.FrontierVersion);
        var oldHashes = old.Select(record => record.Entry).ToHashSet();
        var newHashes = now.Select(record => record.Entry).ToHashSet();
        // Old records can drop out at the start of the copied range.
        // They were not deleted, so skip to the first record that both copies have.
        // Then skip the following records as long as both copies agree. None of the skipped records is reported as a change.
        int next = Array.FindIndex(old, record => newHashes.Contains(record.Entry)), same = 0;
        if (next < 0) next = old.Length;
        while (next < old.Length && same < now.Length && old[next].Entry == now[same].Entry) (next, same) = (next + 1, same + 1);
        var change = new PartialCopyDiff(after, [newRanges[0] with { Items = [], Before = after.Scope.PartialData!.RecordsBefore + same }]);
        // The temporary log must keep the records in their order, and it sorts them by depth.
        // So each record must be deeper than the one before, even across the old and new branches.
        // Both branches therefore build on one shared chain of entries (`spine`), which grows by one entry for each record.
        ContentHash spine = after.Id, lastOld = spine, lastNew = spine;
        foreach (var record in now[same..])
        {
            if (!oldHashes.Contains(record.Entry))
            {
                lastNew = change.AppendOnBranch(record, lastNew, ref spine);
                continue;
            }
            for (; next < old.Length && old[next].Entry != record.Entry; next++)
            {
                if (!newHashes.Contains(old[next].Entry)) lastOld = change.AppendOnBranch(old[next], lastOld, ref spine);
            }
            next++;
            spine = change.Append(record.Entry, PayloadOf(record), [spine]);
        }
        for (; next < old.Length; next++) if (!newHashes.Contains(old[next].Entry)) lastOld = change.AppendOnBranch(old[next], lastOld, ref spine);
        (change.Before, change.After) = (change.VersionOf([spine, lastOld]), change.VersionOf([spine, lastNew]));
        return change;
    }

    private static LogRecord[] RecordsOf(ReplicatedLog partialCopy, DagVersion at) =>
        [.. partialCopy.View(at).Page(partialCopy.Scope.PartialData!.RecordsBefore, int.MaxValue)];

    private static Literal.Map PayloadOf(LogRecord record)
    {
        var payload = LogPayloads.Append(record.Value);
        return record.Author is { } author ? payload.With(SignedPayload.Author, author) : payload;
    }

    // Appends a record that is only in the old copy or only in the new copy. `last` is the head of that copy's branch.
    // The method also extends `spine`, the chain that both branches build on, by an empty entry.
    // Later records are then deeper in the log, so they sort after this record.
    private ContentHash AppendOnBranch(LogRecord record, ContentHash last, ref ContentHash spine)
    {
        var entry = Append(record.Entry, PayloadOf(record), Position.Of(last, spine));
        var placeholder = CanonicalJson.Hash(new Literal.Array(spine.ToString()));
        _log.Append(new(placeholder, [spine], placeholder), []);
        spine = placeholder;
        return entry;
    }

    private ContentHash Append(ContentHash name, Literal.Map payload, Position on)
    {
        // Derive a new hash if this one is already in the temporary log.
        // That happens when one real entry wrote both changed and unchanged fields, because it is then split into several entries here.
        while (_log.Contains(name)) name = CanonicalJson.Hash(new Literal.Array(name.ToString(), on.ToLiteral()));
        var fullPayload = _isAuthored && !payload.Has(SignedPayload.Author) ? payload.With(SignedPayload.Author, "") : payload;
        _payloads.Add(name, fullPayload);
        _log.Append(new(name, on, name), [.. Object.Describe(fullPayload, name)]);
        return name;
    }

    private DagVersion VersionOf(Position position) =>
        _log.TryVersion(position, out var version) ? _log.MinimalCover(version) : throw new UnreachableException("entries of our own");
}
