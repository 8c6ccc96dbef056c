using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the entry of the server's log that already contains a replayed write.</summary>
/// <remarks>
/// A space has an index for that. For other objects, this class builds one in memory. It reads each entry at most once,
/// and leaves out the history that all offered replays have in common.
/// </remarks>
internal sealed class AcceptedReplays(ReplicatedObject target)
{
    private readonly Dictionary<string, List<int>> _byWriteId = new(StringComparer.Ordinal);
    private (DagVersion After, DagVersion UpTo)? _indexed;

    private DagLog Log => target.Scope.Log;

    /// <summary>Returns the admitted entry that has the same write as an offered one, or null.</summary>
    public ContentHash? Find(Entry offered)
    {
        var payload = (Literal.Map)offered.Payload;
        if (target is ReplicatedSpace space) return SpacePayloads.OriginalOf(payload) is { } original ? space.LiveEntryOf(original) : null;
        if (WriteIds.InReplay(payload) is not { } writeId || !Log.TryVersion(offered.Header.PrevEntryHashes, out var basedOn)) return null;
        IndexEntriesAfter(basedOn);
        // A large write is replayed as a chain of entries with one id. So an ancestor is another part of the write, and no duplicate.
        foreach (int entry in _byWriteId.GetValueOrDefault(writeId, []))
        {
            if (!Log.Includes(basedOn, entry) && Counts(entry)) return Log.HashOf(entry);
        }
        return null;
    }

    /// <summary>Returns the entries that have the same write id as an entry of the log, including that entry, but none of its ancestors.</summary>
    public IEnumerable<int> EntriesOfWrite(int entry)
    {
        IndexEntriesAfter(Log.VersionOf(Log.PrevOf(entry)));
        return [.. _byWriteId.GetValueOrDefault(WriteIds.Of(target, entry), []).Where(other => other == entry || !Log.Precedes(other, entry))];
    }

    private bool Counts(int entry) => ((GuardedObject)target).Counts(Log.FrontierVersion)?.Invoke(entry) != false;

    private void IndexEntriesAfter(DagVersion version)
    {
        var (after, upTo) = _indexed ?? (version, version);
        foreach (int entry in Log.EntriesBetween(version, after).Concat(Log.EntriesBetween(upTo, Log.FrontierVersion)))
        {
            // Originals are indexed too, because a teammate can bring one back to a restored server after its author has replayed it.
            string writeId = WriteIds.Of(target, entry);
            _byWriteId.TryAdd(writeId, []);
            // The bound keeps a client that reuses one id from making each search longer.
            if (_byWriteId[writeId].Count < PartsMax) _byWriteId[writeId].Add(entry);
        }
        _indexed = (Log.Meet(after, version), Log.FrontierVersion);
    }

    private const int PartsMax = 3 * TransactionPart.CountMax;   // It covers an original, its replay and a correction.
}
