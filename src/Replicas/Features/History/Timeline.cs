using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>One page of an object's history: the latest entries at a version, ordered by time and grouped into changes.</summary>
/// <remarks>
/// An entry is never ordered before its predecessors, so the entries up to any point in the order form a valid version.
/// Entries with equal times stay in the order in which they arrived locally.
/// So two replicas may order such entries differently, and may cut pages at different places.
/// </remarks>
internal sealed class Timeline
{
    private readonly ObjectScope _scope;
    private readonly DagLog _log;
    private readonly EntryStamps _stamps;
    private readonly Func<int, bool>? _takesEffect;
    private readonly int _createEntry;   // The index of the entry that created the object.
    private readonly List<(long Time, int Entry)> _order = [];
    // For each change that lies completely within this page of the history, its index range in _order.
    private readonly List<Range> _spans = [];
    private DagVersion _older;   // The version that contains everything before this page.

    /// <param name="obj">The object, which may be nested.</param>
    /// <param name="at">The version at which this page of the history ends.</param>
    /// <param name="now">The current Unix time in milliseconds.</param>
    /// <param name="entries">
    /// How many of the most recently received writes to load. The number is doubled until they contain at least one complete change.
    /// </param>
    public Timeline(ReplicatedObject obj, DagVersion at, long now, int entries = PageEntries)
    {
        (_scope, _log, _stamps) = (obj.Scope, obj.Scope.Log, EntryStamps.Of(obj, now));
        _takesEffect = EffectiveEntries.Of(obj);
        _log.TryIndex(obj.Id, out _createEntry);
        while (!TryLoadPage(at, entries)) entries *= 2;
    }

    /// <summary>
    /// Returns the changes on this page, newest first.
    /// To get the next, older page, create a timeline at the <see cref="HistoryChange.Before"/> version of the last returned change.
    /// </summary>
    /// <param name="upTo">An entry's index. If one of the changes contains that entry, all later writes are omitted.</param>
    public IReadOnlyList<HistoryChange> Changes(int? upTo = null)
    {
        // Limit the size of the result. Each returned change includes two versions, and a version lists up to one entry for each branch of
        // the log. A peer can create thousands of branches. So the more branches there are, the fewer changes are returned.
        int width = _order.Select(each => _log.ChainOf(each.Entry)).Distinct().Count() + _older.Tips.Length;
        var spans = _spans[Math.Max(0, _spans.Count - Math.Clamp(TipsMax / width, 1, ChangesMax))..];
        int start = spans is [var first, ..] ? first.Start.Value : 0;
        int end = _order.FindIndex(start, each => each.Entry == upTo) is var last and >= 0 ? last + 1 : _order.Count;
        var changes = new List<HistoryChange>(spans.Count);
        var before = Extend(_older, _order[..start]);
        foreach (var span in spans.TakeWhile(span => span.Start.Value < end))
        {
            var entries = _order[span.Start..Math.Min(span.End.Value, end)];
            var version = Extend(before, entries);
            changes.Add(ChangeOf(entries, before, version));
            before = version;
        }
        changes.Reverse();
        return changes;
    }

    // Loads a page of this many entries. Returns false if the page is too small to contain a complete change.
    [MemberNotNull(nameof(_older))]
    private bool TryLoadPage(DagVersion at, int entries)
    {
        // The entries of this page. A nested object shares its log with other objects, so their entries are included too.
        var latest = new List<int>();
        int cut = at.Tips.Length > 0 ? at.Tips[^1] : _createEntry;
        for (int writeCount = 0; cut > _createEntry && writeCount < entries; cut--)
        {
            if (!_log.Includes(at, cut)) continue;
            latest.Add(cut);
            if (IsEffectiveWrite(cut)) writeCount++;
        }
        latest.Reverse();
        var predecessors = _log.Merges.EntriesOf([.. latest.SelectMany(entry => _log.LinksOf(entry).ToArray())], seen: []);
        var below = predecessors.Concat(at.Tips.ToArray()).Where(entry => entry <= cut);
        _older = cut <= _createEntry ? _log.VersionOf(_createEntry) : _log.MinimalVersionOf(below);
        SortByTime(latest);
        // A change at the start of this page may have begun on an older page.
        // So find the first write that is not earlier than any entry of the older pages. Keep only the changes that start after that write.
        long olderMaxTime = _older.Tips.ToArray().Select(ClaimedTimeOf).DefaultIfEmpty().Max();
        int lastUncertainIndex = cut <= _createEntry ? -1 : _order.Count(each => each.Time < olderMaxTime);
        _spans.AddRange(new ChangeGrouper([.. _order.Select(each => _stamps.WriteOf(each.Entry))]).Group().Where(span =>
            span.Start.Value > lastUncertainIndex));
        return _spans.Count > 0 || cut <= _createEntry;
    }

    // Returns true if an entry is a write that took effect. The history leaves out rejected writes, because they changed nothing.
    private bool IsEffectiveWrite(int entry) => IsWrite(entry) && _takesEffect?.Invoke(entry) != false;

    // Returns true if an entry edits this object's contents.
    // In a private object, the log also has entries that record the removal of a member, and those do not count.
    private bool IsWrite(int entry)
    {
        if (entry <= _createEntry) return false;
        if (_scope.Parent is not null) return _scope.HasTagsOf(entry);
        return _scope.ExternalPermissions is null || !_scope.TagsOf(entry, ObjectScope.ExternalPermissionsKey).Any();
    }

    private void SortByTime(List<int> latest)
    {
        var times = new Dictionary<int, long>(latest.Count);
        var timeBefore = new PredecessorMaximum(_log, TimeOf);
        _order.Clear();
        foreach (int entry in latest)
        {
            bool isEffective = IsEffectiveWrite(entry);
            long time = isEffective ? _stamps[entry].Time : 0;
            time = Math.Max(time, timeBefore.Of(entry));
            times.Add(entry, time);
            if (isEffective) _order.Add((time, entry));
        }
        _order.Sort();

        long TimeOf(int prev) => times.TryGetValue(prev, out long time) ? time : ClaimedTimeOf(prev);
    }

    private long ClaimedTimeOf(int entry) => IsEffectiveWrite(entry) ? _stamps[entry].Time : 0;

    private DagVersion Extend(DagVersion version, List<(long Time, int Entry)> entries) =>
        _log.MinimalVersionOf([.. version.Tips, .. entries.Select(each => each.Entry)]);

    private HistoryChange ChangeOf(List<(long Time, int Entry)> entries, DagVersion before, DagVersion version)
    {
        // Report the times that the writers recorded, not the adjusted times that are used for sorting.
        // An adjusted time is never earlier than a predecessor's, so one writer's fast clock would shift all later writes.
        long[] claimedTimes = [.. entries.Select(each => _stamps[each.Entry].Time).Where(time => time != 0).DefaultIfEmpty()];
        var (began, ended) = (claimedTimes.Min(), claimedTimes.Max());
        ChangeAuthor[] by = [.. entries.Select(each => _stamps[each.Entry].By).Distinct()];
        var last = _log.HashOf(entries[^1].Entry);
        return new(_log.PositionOf(version), _log.PositionOf(before), EntryStamps.TimeOf(began), EntryStamps.TimeOf(ended), by, entries.Count, last);
    }

    // The default number of writes in one page of the history. A long history is read in pages, so that the object can handle other requests in between.
    private const int PageEntries = 10_000;
    private const int ChangesMax = 1_000;
    // Limits the size of one result: the maximum total number of heads in the versions of all returned changes.
    private const int TipsMax = 100_000;
}
