using System.Diagnostics;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Parts;

/// <summary>Difference between a part and what it was on an earlier base, for subscribers.</summary>
/// <remarks>
/// A log of its own has what the two have in common, and beside one another what only one of them has. So each is a version of one object, and the
/// type itself tells the difference. What the range has left is not told: it is not gone, it is not here. Everything counts: it was judged before.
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

    /// <summary>An object that was as the part before, and is as the part now.</summary>
    public ReplicatedObject Object { get; }

    /// <summary>The version at which it is as the part before.</summary>
    public DagVersion Before { get; private set; } = DagVersion.Empty;

    /// <summary>The version at which it is as the part now.</summary>
    public DagVersion After { get; private set; } = DagVersion.Empty;

    public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

    /// <summary>Compares two parts of one object.</summary>
    /// <param name="before">The part on the earlier base.</param>
    /// <param name="at">The version of it that is compared.</param>
    /// <param name="after">The part now.</param>
    /// <exception cref="MissingDependencyException">An observed object is not here.</exception>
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
        // A counter's sums are one thing: the total has them all.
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

    // Writes of one place stand beside one another, and all above what both have.
    private Position Lay(IEnumerable<StateItem> items, Position on, HeldRange like)
    {
        var lanes = PartLog.Lay(GivenEntry.Of(Object, like with { Items = [.. items] }), on, (entry, prev) => Append(entry.Name, entry.Payload, prev));
        return lanes.Count == 0 ? on : Position.Of([.. lanes]);
    }

    // A list or text is changed as by who edits it: what is between its common beginning and its common end.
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
        // Those before the first that both have are not in the range any more. Of what both begin with nothing is told.
        int next = Array.FindIndex(old, record => nows.Contains(record.Entry)), same = 0;
        if (next < 0) next = old.Length;
        while (next < old.Length && same < now.Length && old[next].Entry == now[same].Entry) (next, same) = (next + 1, same + 1);
        var change = new PartChange(after, [has[0] with { Items = [], Before = after.Scope.Held!.RecordsBefore + same }]);
        // The place in the log follows from how many are below: each record has as many as it has before it in either.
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

    // A record that one of the two has, and an entry that says nothing in its place for the other.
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
        // One entry can have written something that is as it was, and something that is not.
        while (_log.Contains(name)) name = CanonicalJson.Hash(new Literal.Array(name.ToString(), on.ToLiteral()));
        var whole = _isAuthored && !payload.Has(SignedPayload.Author) ? payload.With(SignedPayload.Author, "") : payload;
        _payloads.Add(name, whole);
        _log.Append(new(name, on, name), [.. Object.Describe(whole, name)]);
        return name;
    }

    private DagVersion VersionOf(Position position) =>
        _log.TryVersion(position, out var version) ? _log.MinimalCover(version) : throw new UnreachableException("entries of our own");
}
