using Hhs.Actors.Collections;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Counts the unsaved writes in one collection's log, and finds the rejected ones.</summary>
/// <remarks>It caches log indices, so a replay needs a new instance.</remarks>
internal sealed class WriteTally(ServerCollection collection)
{
    private readonly Dictionary<int, int> _itemCounts = [];   // By the index of an unsaved entry.
    private readonly ReappliedWrites _reapplied = new();
    private object? _cacheKey;
    private int[] _rejected = [];   // The rejected entries that are still in the log, and that are not dismissed.
    private IReadOnlyList<(Position Before, Position Version)> _ranges = [];
    private IReadOnlyList<RejectedWrite> _transactions = [];
    private (object? Refused, object? Ranges, IReadOnlyList<RejectedWrite> Writes) _described = (null, null, []);

    /// <summary>
    /// The attachments that only rejected entries refer to. They are not counted as unsaved, because those writes are already reported to the user.
    /// </summary>
    public IReadOnlySet<ContentHash> RejectedFiles { get; private set; } = new HashSet<ContentHash>();

    /// <summary>Computes the sync state, without the connection status and the attachments.</summary>
    /// <param name="target">The collection's object.</param>
    /// <param name="hasSharedEntries">True if separate adds can share an entry. Each of them is still a write to the user.</param>
    public CopyState ComputeState(ReplicatedObject target, bool hasSharedEntries)
    {
        var (unsaved, access) = FindUnsaved(target);
        var state = new CopyState(access, hasSharedEntries ? unsaved.Sum(entry => CountItems(target, entry)) : unsaved.Count());
        if (state.IsAllSaved) _itemCounts.Clear();
        if (target is GuardedObject) return state with { Rejected = _ranges, Refused = collection.Refused.All, RejectedWrites = Describe(target) };
        // Two versions of a space cannot be shown as a list of writes, so all its rejected transactions are described one by one.
        if (ListRejected(target) is var transactions && !transactions.SequenceEqual(_transactions)) _transactions = transactions;
        return state with { Refused = _transactions, RejectedWrites = _transactions };
    }

    /// <summary>Returns the indices of the unsaved entries, and the user's access as far as the log shows it.</summary>
    public (IEnumerable<int> Entries, Access Access) FindUnsaved(ReplicatedObject target)
    {
        var log = target.Scope.Log;
        var saved = log.TryVersion(collection.Saved, out var version) && collection.Saved.Count > 0 ? version : log.VersionOf(0);
        var receipted = RejectsUnconfirmed ? collection.Receipts.Covered(log) : DagVersion.Empty;
        var isIgnored = collection.Rules.FindIgnored(target);
        UpdateRejected(target, IsRejected);

        bool hasAuthors = target is not GuardedObject { Authority: null };
        var unsaved = log.EntriesBetween(saved, log.FrontierVersion)
            .Where(entry => (!hasAuthors || RoleOf(entry) != KeyRole.Foreign) && !IsRejected(entry));
        // While the key changes, the server may have stored writes that are ignored. They are unsaved until their replays arrive.
        bool lacksGrant = collection.Access == Access.Write && !collection.CanWrite(target, collection.Keys.Current);
        bool awaitsReplay = collection.Keys.ReplacedCount > 0;
        if (lacksGrant || awaitsReplay)
            unsaved = unsaved.Concat(log.EntriesIn(saved).Where(entry => RoleOf(entry) is KeyRole.Replaced or KeyRole.Current && isIgnored(entry)));

        return (unsaved, lacksGrant && !awaitsReplay ? Access.Read : collection.Access);

        KeyRole RoleOf(int entry) => collection.RoleOf(target, entry);

        // Normally the collection's permissions show whether the write of a former key is ignored.
        // But a user without any access never receives the entry that revoked the key.
        // For that user, every such write counts as rejected unless the server has confirmed it, at the latest in its report on the lost access.
        bool IsRejected(int entry) =>
            RoleOf(entry) == KeyRole.Former
            && !collection.Refused.Repeated.Contains(log.HashOf(entry))
            && (isIgnored(entry) || (RejectsUnconfirmed && !log.Includes(saved, entry) && !log.Includes(receipted, entry)));
    }

    /// <summary>Returns all rejected writes as of the last <see cref="ComputeState"/>: the refused ones, then those that are still in the log.</summary>
    public List<RejectedWrite> ListRejected(ReplicatedObject target)
    {
        var ignored = _rejected.SelectMany(entry => collection.Rules.Read(target, entry).Select(intent => intent.ToRejected(ReasonOf(entry))));
        var rolledBack = collection.Rules.FindRolledBack(target, collection.Keys.Ids)
            .Where(each => each.Entry >= collection.DismissedUpTo && !_rejected.Contains(each.Entry));
        return [.. collection.Refused.All, .. ignored.OfType<RejectedWrite>(), .. rolledBack.Select(each => each.Write)];

        string ReasonOf(int entry) => collection.RoleOf(target, entry) == KeyRole.Foreign ? LostByRestore : DeviceRejections.RightLost;
    }

    /// <summary>Returns the log index after this device's last entry that is reported as rejected, or 0 if there is none.</summary>
    public int EndOfRejected(ReplicatedObject target) => _rejected.Where(entry => collection.RoleOf(target, entry) != KeyRole.Foreign)
        .Concat(collection.Rules.FindRolledBack(target, collection.Keys.Ids).Select(each => each.Entry))
        .DefaultIfEmpty(-1).Max() + 1;

    private bool RejectsUnconfirmed => collection is { Access: Access.None, IsAwaitingReport: false };

    private int CountItems(ReplicatedObject target, int entry)
    {
        if (collection.Kind != "map" || target is not ReplicatedRecord) return 1;
        if (_itemCounts.TryGetValue(entry, out int known)) return known;
        // Each change of an item writes its main field, whose name ends with the slash.
        int items = target.Scope.TagsOf(entry, ReplicatedRecord.FieldKey).Count(tag => tag.Value.EndsWith('/'));
        return _itemCounts[entry] = Math.Max(items, 1);
    }

    // States compare their lists by reference, so the instance must change only with the writes.
    private IReadOnlyList<RejectedWrite> Describe(ReplicatedObject target)
    {
        var refused = collection.Refused.All;
        if (_rejected.Length == 0) return refused;
        if (_described.Refused != refused || _described.Ranges != _ranges) _described = (refused, _ranges, ListRejected(target));
        return _described.Writes;
    }

    // The search reads the whole log, so it is repeated only when the keys or the permissions have changed.
    private void UpdateRejected(ReplicatedObject target, Func<int, bool> isRejected)
    {
        var (log, keys, authority) = (target.Scope.Log, collection.Keys, (target as GuardedObject)?.Authority);
        int[] voided = authority is null ? [] : collection.Voided.Find(authority);
        bool mayHaveRejected = keys.Ids.Count > 1 || voided.Length > 0 || _rejected.Length > 0;
        if (!mayHaveRejected) return;
        var advances = authority is null ? null : log.PositionOf([.. authority.Advances(log.FrontierVersion)]);
        var savedWithoutAccess = RejectsUnconfirmed ? collection.Saved : null;
        var cacheKey = (keys.Ids.Count, keys.ReplacedCount, collection.Access, collection.DismissedUpTo, advances, voided, savedWithoutAccess);
        int reapplied = _reapplied.Count;
        if (_rejected is [var listed, ..]) _reapplied.SearchAfter(target, listed);
        if (cacheKey.Equals(_cacheKey) && _reapplied.Count == reapplied) return;

        var entries = Enumerable.Range(0, log.Count).ToLookup(isRejected);
        _rejected = [.. entries[true].Where(entry => entry >= collection.DismissedUpTo).Concat(voided).Order()];
        if (_rejected is [var first, ..]) _reapplied.SearchAfter(target, first);
        _rejected = Array.FindAll(_rejected, entry => !_reapplied.Contains(target, entry));
        (_cacheKey, _ranges) = (cacheKey, ToRanges(log, _rejected));
        var files = FilesIn(entries[true]).ToHashSet();
        if (files.Count > 0) files.ExceptWith(FilesIn(entries[false]));
        RejectedFiles = files;

        IEnumerable<ContentHash> FilesIn(IEnumerable<int> some) => some.SelectMany(entry => ReplayRecords.FilesIn(target.Scope.PayloadOf(entry)));
    }

    private static List<(Position Before, Position Version)> ToRanges(DagLog log, IEnumerable<int> entries)
    {
        var runs = new List<(Position Before, Position Version)>();
        foreach (int entry in entries)
        {
            var (before, version) = (log.PositionOf(log.PrevOf(entry)), log.PositionOf([entry]));
            if (runs is [.., var last] && last.Version.Equals(before)) runs[^1] = (last.Before, version);
            else runs.Add((before, version));
        }
        return runs;
    }

    private const string LostByRestore = "the server was restored from a backup, and has lost this write of another user";
}
