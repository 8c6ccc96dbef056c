using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>One page of an object's history: the latest entries at a version, ordered by time and grouped into changes.</summary>
/// <remarks>
/// No entry is ordered before its predecessors, and entries with equal times stay in arrival order. So every prefix of the order is a valid version.
/// Each replica computes the order locally, so two replicas can differ for equal times or at a page boundary.
/// </remarks>
internal sealed class Timeline
{
    private readonly ObjectScope _scope;
    private readonly DagLog _log;
    private readonly EntryStamps _stamps;
    private readonly Func<int, bool>? _takesEffect;
    private readonly int _createEntry;   // The index of the entry that created the object.
    private readonly List<(long Time, int Entry)> _order = [];
    private readonly List<Range> _spans = [];   // The changes that lie completely within this page.
    private DagVersion _older;   // The version that contains everything before this page.

    /// <param name="obj">The object, which may be nested.</param>
    /// <param name="at">The version at which the page ends.</param>
    /// <param name="now">The current Unix time in milliseconds.</param>
    /// <param name="entries">The page size, counted from the last entry to arrive. It is doubled until the page contains a complete change.</param>
    public Timeline(ReplicatedObject obj, DagVersion at, long now, int entries = PageEntries)
    {
        (_scope, _log, _stamps) = (obj.Scope, obj.Scope.Log, EntryStamps.Of(obj, now));
        _takesEffect = EffectiveEntries.Of(obj);
        _log.TryIndex(obj.Id, out _createEntry);
        while (!TryLoadPage(at, entries)) entries *= 2;
    }

    /// <summary>Returns the changes, newest first. The next page is the timeline at the last change's <see cref="HistoryChange.Before"/>.</summary>
    /// <param name="upTo">An entry's index. If one of the changes contains that entry, all later writes are omitted.</param>
    public IReadOnlyList<HistoryChange> Changes(int? upTo = null)
    {
        // Limit the size of the result: a version can have a head in each chain, and a peer can create thousands of chains.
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
        var latest = new List<int>();   // This includes entries of the other objects that share the log.
        int cut = at.Tips.Length > 0 ? at.Tips[^1] : _createEntry;
        for (int writeCount = 0; cut > _createEntry && writeCount < entries; cut--)
        {
            if (!_log.Includes(at, cut)) continue;
            latest.Add(cut);
            if (IsEffectiveWrite(cut)) writeCount++;
        }
        latest.Reverse();
        var below = latest.SelectMany(entry => _log.PrevOf(entry).ToArray()).Concat(at.Tips.ToArray()).Where(entry => entry <= cut);
        _older = cut <= _createEntry ? _log.VersionOf(_createEntry) : _log.MinimalVersionOf(below);
        SortByTime(latest);
        // Entries before the page can belong to the first change that follows them in time, or to an earlier change. Such changes are omitted.
        long olderMaxTime = _older.Tips.ToArray().Select(ClaimedTimeOf).DefaultIfEmpty().Max();
        int lastUncertainIndex = cut <= _createEntry ? -1 : _order.Count(each => each.Time < olderMaxTime);
        _spans.AddRange(new ChangeGrouper([.. _order.Select(each => _stamps.WriteOf(each.Entry))]).Group().Where(span =>
            span.Start.Value > lastUncertainIndex));
        return _spans.Count > 0 || cut <= _createEntry;
    }

    // A rejected write has changed nothing, so the history leaves it out.
    private bool IsEffectiveWrite(int entry) => IsWrite(entry) && _takesEffect?.Invoke(entry) != false;

    // In a private object, the removal of a member is logged among the contents, but it is not a write to the contents.
    private bool IsWrite(int entry)
    {
        if (entry <= _createEntry) return false;
        if (_scope.Parent is not null) return _scope.HasTagsOf(entry);
        return _scope.ExternalPermissions is null || !_scope.TagsOf(entry, ObjectScope.ExternalPermissionsKey).Any();
    }

    private void SortByTime(List<int> latest)
    {
        var times = new Dictionary<int, long>(latest.Count);
        _order.Clear();
        foreach (int entry in latest)
        {
            bool isEffective = IsEffectiveWrite(entry);
            long time = isEffective ? _stamps[entry].Time : 0;
            foreach (int prev in _log.PrevOf(entry)) time = Math.Max(time, TimeOf(prev));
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
        // Use the claimed times, not the sort times. In the sort order, one fast clock moves all later writes forward.
        long[] claimedTimes = [.. entries.Select(each => _stamps[each.Entry].Time).Where(time => time != 0).DefaultIfEmpty()];
        var (began, ended) = (claimedTimes.Min(), claimedTimes.Max());
        ChangeAuthor[] by = [.. entries.Select(each => _stamps[each.Entry].By).Distinct()];
        var last = _log.HashOf(entries[^1].Entry);
        return new(_log.PositionOf(version), _log.PositionOf(before), EntryStamps.TimeOf(began), EntryStamps.TimeOf(ended), by, entries.Count, last);
    }

    private const int PageEntries = 10_000;   // Paging lets the object handle other requests during a long history.
    private const int ChangesMax = 1_000;
    private const int TipsMax = 100_000;   // The limit on the heads of all versions in one result.
}
