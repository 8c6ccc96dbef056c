using System.Diagnostics;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Parts;

/// <summary>The change of a partial copy when it moves to a newer snapshot, in a form that can be reported to subscribers.</summary>
/// <remarks>
/// The class builds a temporary log with the common data first, and the old-only and new-only data on two concurrent branches.
/// Both copies are then versions of one object, so the data type's own code computes the difference.
/// Items that merely left the range are not reported, because they were not deleted. No entry is ignored, because permissions were already checked.
/// </remarks>
internal sealed class PartChange : IPayloadSource
{
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly DagLog _log = new();
    private readonly bool _isAuthored;

    private PartChange(ReplicatedObject of, IReadOnlyList<HeldRange> ranges)
    {
        _log.CountAll();
        var create = of.Scope.PayloadOf(0);
        if (!of.Scope.Types.TryGet(of.TypeId, out var type)) throw new UnreachableException("the type of an open object");
        Object = type.Open(new(of.Id, _log, this, of.Scope.Types, of.Scope.Foreign)
        {
            Held = new HeldPart(ranges, "a part"), Rules = of.Scope.Rules, AreRulesFound = of.Scope.AreRulesFound, Compared = of,
        }, create);
        _isAuthored = PartLog.AuthorityOf(Object) is not null;
        _payloads.Add(of.Id, create);
        _log.Append(new(of.Id, Position.Empty, of.Id), [.. Object.TagsOfCreate().Where(tag => tag.Key == ReplicatedObject.ObservesKey)]);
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
    public static PartChange Between(ReplicatedObject before, DagVersion at, ReplicatedObject after)
    {
        HeldRange[] had = [.. ContentOf(before)], has = [.. ContentOf(after)];
        if (after is ReplicatedLog now) return OfLogs((ReplicatedLog)before, at, now, has);
        var change = new PartChange(after, [.. had, .. has]);
        if (after is ReplicatedSequence or ReplicatedText) change.Runs(had, has);
        else change.Items(before, at, after, has);
        return change;
    }

    private static IEnumerable<HeldRange> ContentOf(ReplicatedObject part) =>
        ((HeldPart)part.Scope.Held!).Ranges.Where(range => range.Collection != StateNames.Authority);

    private void Items(ReplicatedObject before, DagVersion at, ReplicatedObject after, HeldRange[] has)
    {
        Dictionary<string, StateItem> old = ItemsOf(before, at), now = ItemsOf(after, after.Scope.Log.FrontierVersion);
        // A counter's sums cannot be split into common and changed items, because the total includes all of them.
        var common = after is ReplicatedCounter ? [] : old.Where(item => !IsHeld(item.Value) || IsUnchanged(item.Key, item.Value)).ToDictionary();
        var shared = Lay(common.Values, _log.Frontier, has[0]);
        Before = VersionOf(Lay(old.Where(item => !common.ContainsKey(item.Key)).Select(item => item.Value), shared, has[0]));
        After = VersionOf(Lay(now.Where(item => !common.ContainsKey(item.Key)).Select(item => item.Value), shared, has[0]));

        bool IsHeld(StateItem item) => has.Any(range => range.Covers(item.Key));

        bool IsUnchanged(string key, StateItem item) => now.TryGetValue(key, out var same) && same.Value.Span.SequenceEqual(item.Value.Span);

        Dictionary<string, StateItem> ItemsOf(ReplicatedObject part, DagVersion version)
        {
            var items = part.StateAt(version).FirstOrDefault(each => each.Name == has[0].Collection)?.Items() ?? [];
            return items.ToDictionary(item => Convert.ToHexString(item.Key.Span), StringComparer.Ordinal);
        }
    }

    // Appends synthetic entries for the items on top of a position, and returns the new heads. Writes of the same field become concurrent.
    private Position Lay(IEnumerable<StateItem> items, Position on, HeldRange like)
    {
        var lanes = PartLog.Lay(GivenEntry.Of(Object, like with { Items = [.. items] }), on, (entry, prev) => Append(entry.Name, entry.Payload, prev));
        return lanes.Count == 0 ? on : Position.Of([.. lanes]);
    }

    // Models the change of a list or text as one edit, which replaces everything between the common prefix and the common suffix.
    private void Runs(HeldRange[] had, HeldRange[] has)
    {
        Lay(had.SelectMany(range => range.Items), _log.Frontier, has[0]);
        Before = _log.FrontierVersion;
        foreach (var operation in Object is ReplicatedSequence list ? RunEdits.Of(list, has[0]) : RunEdits.Of((ReplicatedText)Object, has[0]))
            Append(CanonicalJson.Hash(operation), operation, _log.Frontier);
        After = _log.FrontierVersion;
    }

    private static PartChange OfLogs(ReplicatedLog before, DagVersion at, ReplicatedLog after, HeldRange[] has)
    {
        LogRecord[] old = RecordsOf(before, at), now = RecordsOf(after, after.Scope.Log.FrontierVersion);
        var olds = old.Select(record => record.Entry).ToHashSet();
        var nows = now.Select(record => record.Entry).ToHashSet();
        // Old records before the first common record have left the range. They and the common prefix are not reported.
        int next = Array.FindIndex(old, record => nows.Contains(record.Entry)), same = 0;
        if (next < 0) next = old.Length;
        while (next < old.Length && same < now.Length && old[next].Entry == now[same].Entry) (next, same) = (next + 1, same + 1);
        var change = new PartChange(after, [has[0] with { Items = [], Before = after.Scope.Held!.RecordsBefore + same }]);
        // A record's order depends on its depth in the log.
        // So both versions share one chain (the spine), which puts each record deeper than all records before it.
        ContentHash spine = after.Id, lastOld = spine, lastNow = spine;
        foreach (var record in now[same..])
        {
            if (!olds.Contains(record.Entry))
            {
                lastNow = change.Beside(record, lastNow, ref spine);
                continue;
            }
            for (; next < old.Length && old[next].Entry != record.Entry; next++)
            {
                if (!nows.Contains(old[next].Entry)) lastOld = change.Beside(old[next], lastOld, ref spine);
            }
            next++;
            spine = change.Append(record.Entry, PayloadOf(record), [spine]);
        }
        for (; next < old.Length; next++) if (!nows.Contains(old[next].Entry)) lastOld = change.Beside(old[next], lastOld, ref spine);
        (change.Before, change.After) = (change.VersionOf([spine, lastOld]), change.VersionOf([spine, lastNow]));
        return change;
    }

    private static LogRecord[] RecordsOf(ReplicatedLog part, DagVersion at) => [.. part.View(at).Page(part.Scope.Held!.RecordsBefore, int.MaxValue)];

    private static Literal.Map PayloadOf(LogRecord record)
    {
        var payload = LogPayloads.Append(record.Value);
        return record.Author is { } author ? payload.With(SignedPayload.Author, author) : payload;
    }

    // Appends a record that only one version has on a side branch, and extends the shared chain with an empty placeholder entry.
    private ContentHash Beside(LogRecord record, ContentHash last, ref ContentHash spine)
    {
        var entry = Append(record.Entry, PayloadOf(record), Position.Of(last, spine));
        var gap = CanonicalJson.Hash(new Literal.Array(spine.ToString()));
        _log.Append(new(gap, [spine], gap), []);
        spine = gap;
        return entry;
    }

    private ContentHash Append(ContentHash name, Literal.Map payload, Position on)
    {
        // One real entry can have written both changed and unchanged fields, so its hash may already be in use. Derive a new hash then.
        while (_log.Contains(name)) name = CanonicalJson.Hash(new Literal.Array(name.ToString(), on.ToLiteral()));
        var whole = _isAuthored && !payload.Has(SignedPayload.Author) ? payload.With(SignedPayload.Author, "") : payload;
        _payloads.Add(name, whole);
        _log.Append(new(name, on, name), [.. Object.Describe(whole, name)]);
        return name;
    }

    private DagVersion VersionOf(Position position) =>
        _log.TryVersion(position, out var version) ? _log.MinimalCover(version) : throw new UnreachableException("entries of our own");
}
