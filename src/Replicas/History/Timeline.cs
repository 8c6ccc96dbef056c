using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>The latest entries of an object at a version, in order of time, and the changes that they make.</summary>
/// <remarks>
/// No entry is earlier than what it stands on, and entries of equal time keep their order of arrival. So each beginning of the order is a version.
/// Source: docs/protocol/stamps.md#history.
/// </remarks>
internal sealed class Timeline
{
    private readonly ObjectScope _scope;
    private readonly DagLog _log;
    private readonly EntryStamps _stamps;
    private readonly int _made;   // the entry that has made the object
    private readonly DagVersion _older;   // all that is before the entries
    private readonly List<(long Time, int Entry)> _order = [];

    /// <param name="obj">The object, which may be nested.</param>
    /// <param name="at">The version.</param>
    /// <param name="now">Milliseconds since 1970.</param>
    /// <param name="entriesMax">How many entries it has at most: the last that came.</param>
    public Timeline(ReplicatedObject obj, DagVersion at, long now, int entriesMax = EntriesMax)
    {
        (_scope, _log, _stamps) = (obj.Scope, obj.Scope.Log, EntryStamps.Of(obj, now));
        _log.TryIndex(obj.Id, out _made);
        var latest = new List<int>();   // with those of the log's other objects between them
        int cut = at.Tips.Length > 0 ? at.Tips[^1] : _made;
        for (int own = 0; cut > _made && own < entriesMax; cut--)
        {
            if (!_log.Includes(at, cut)) continue;
            latest.Add(cut);
            if (IsOwn(cut)) own++;
        }
        latest.Reverse();
        var below = latest.SelectMany(entry => _log.PrevOf(entry).ToArray()).Concat(at.Tips.ToArray()).Where(entry => entry <= cut);
        _older = cut <= _made ? _log.VersionOf(_made) : _log.MinimalVersionOf(below);
        PutInOrder(latest);
    }

    /// <summary>Leaves out all that follows an entry; does nothing if the entry is not among the latest.</summary>
    public void EndWith(int entry)
    {
        int end = _order.FindIndex(each => each.Entry == entry) + 1;
        if (end > 0) _order.RemoveRange(end, _order.Count - end);
    }

    /// <summary>The changes, the latest first. Earlier ones are in the timeline at the last one's <see cref="HistoryChange.Before"/>.</summary>
    public IReadOnlyList<HistoryChange> Changes()
    {
        var spans = Spans();
        // A version can have a tip in each chain, and a peer can make thousands of chains.
        int width = _order.Select(each => _log.ChainOf(each.Entry)).Distinct().Count() + _older.Tips.Length;
        spans = spans[Math.Max(0, spans.Count - Math.Clamp(TipsMax / width, 1, ChangesMax))..];
        var changes = new List<HistoryChange>(spans.Count);
        var before = With(_older, _order[..(spans is [var first, ..] ? first.Start : default)]);
        foreach (var span in spans)
        {
            var entries = _order[span];
            var version = With(before, entries);
            changes.Add(ChangeOf(entries, before, version));
            before = version;
        }
        changes.Reverse();
        return changes;
    }

    // A removal from a private object stands among the contents, and is no write to them.
    private bool IsOwn(int entry)
    {
        if (entry <= _made) return false;
        if (_scope.Parent is not null) return _scope.HasTagsOf(entry);
        return _scope.Outside is null || !_scope.TagsOf(entry, ObjectScope.OutsideKey).Any();
    }

    private void PutInOrder(List<int> latest)
    {
        var times = new Dictionary<int, long>(latest.Count);
        foreach (int entry in latest)
        {
            bool isOwn = IsOwn(entry);
            long time = isOwn ? _stamps[entry].Time : 0;
            foreach (int prev in _log.PrevOf(entry)) time = Math.Max(time, TimeOf(prev));
            times.Add(entry, time);
            if (isOwn) _order.Add((time, entry));
        }
        _order.Sort();

        long TimeOf(int prev) => times.TryGetValue(prev, out long time) ? time : IsOwn(prev) ? _stamps[prev].Time : 0;
    }

    // Entries without a time are in a change if a write of that change follows them. Others may be of any later day, and make a change of their own.
    private List<Range> Spans()
    {
        var spans = new List<Range>();
        int start = 0, untimed = 0;   // the open change, and the entries behind it
        foreach (var (i, (time, entry)) in _order.Index())
        {
            if (_stamps[entry].Time == 0) continue;
            bool goesOn = untimed > start && time - _order[untimed - 1].Time < Pause && time - _order[start].Time < Longest;
            if (!goesOn) CloseBefore(i);
            untimed = i + 1;
        }
        CloseBefore(_order.Count);
        return spans;

        void CloseBefore(int end)
        {
            if (untimed > start) spans.Add(start..untimed);
            if (end > untimed) spans.Add(untimed..end);
            start = end;
        }
    }

    private DagVersion With(DagVersion version, List<(long Time, int Entry)> entries) =>
        _log.MinimalVersionOf([.. version.Tips, .. entries.Select(each => each.Entry)]);

    private HistoryChange ChangeOf(List<(long Time, int Entry)> entries, DagVersion before, DagVersion version)
    {
        var (began, ended) = _stamps[entries[0].Entry].Time == 0 ? default : (entries[0].Time, entries[^1].Time);
        ChangeAuthor[] by = [.. entries.Select(each => _stamps[each.Entry].By).Distinct()];
        var last = _log.HashOf(entries[^1].Entry);
        return new(_log.PositionOf(version), _log.PositionOf(before), EntryStamps.TimeOf(began), EntryStamps.TimeOf(ended), by, entries.Count, last);
    }

    /// <summary>Milliseconds without a write that end a change.</summary>
    public const long Pause = 5 * 60_000;

    private const long Longest = 60 * 60_000;
    private const int EntriesMax = 10_000;   // others have their turn between two pages of a history
    private const int ChangesMax = 1_000;
    private const int TipsMax = 100_000;   // of all versions in one answer
}
