using Hhs.Model.Packing;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Tells the review what the author of a rolled-back transaction saw.</summary>
/// <remarks>
/// The answers come from an old version, whose state is costly to replay. They depend only on the transaction's history.
/// So they are computed while that state is still cached, and are saved with the local snapshot.
/// </remarks>
internal sealed class ReviewCache(RuledSpace space, RuledOrder order)
{
    private readonly DagLog _log = space.Space.Scope.Log;
    private readonly EntryBytesCache _notLive = new(), _items = new();
    private long _judgedCount;   // The entries that were judged only to fill this cache.

    public RuleWinners Winners { get; } = new(space, order);

    /// <inheritdoc cref="ISpaceFormat.NotLiveAt"/>
    public IEnumerable<int> NotLiveAt(int entry) => CachedNotLiveAt(entry) ?? space.Space.Settle(_log.VersionOf(entry)).State.NotLive;

    /// <summary>Returns a map that has at least the items which a transaction updates or increments, as they were in its history.</summary>
    public ItemMap ItemsSeenBy(int entry, string map)
    {
        var items = ItemMap.Empty;
        if (!ItemsReadBy(entry).Any(item => item.Map == map)) return items;
        if (space.Given is { } given) return given.ItemsSeenBy(entry, map);
        if (_items.Find(entry) is not { } bytes) return space.MapAt(map, _log.VersionBefore(entry)) ?? items;
        for (var reader = new SnapshotReader(bytes); !reader.IsAtEnd;)
        {
            var (name, key, text) = (reader.ReadString(), reader.ReadString(), reader.ReadBytes());
            if (name == map) items = items.With(key, (Literal.Map)LiteralReader.ReadTrusted(text.Span));
        }
        return items;
    }

    /// <summary>Caches the answers for the review of a version. Returns the entries whose payloads that review is likely to read.</summary>
    public List<int> Prepare(Settlement settled)
    {
        var state = settled.State;
        int[] open = [.. state.Open.Keys.Where(entry => !state.Unauthorized.ContainsKey(entry)).Order().Take(Settlement.ReviewedMax)];
        _items.Keep(open, entry => WithinBudget(settled, () => EncodeItems(entry)));
        var lost = NodesOf(settled, open);
        Winners.Prepare(Enumerable.Reverse(lost));
        var failed = lost.FindAll(node => node.Verdict.Reason is SettledReason.ConditionFails);
        _notLive.Keep(failed.Select(node => node.Entry).Reverse(), entry => WithinBudget(settled, () => EncodeNotLive(entry)));
        return [.. open.Concat(state.NotLive).Concat(failed.SelectMany(RivalsOf)).Distinct().Take(2 * Settlement.ReviewedMax)];

        IEnumerable<int> RivalsOf(Settled<SpaceState> node) => CachedNotLiveAt(node.Entry)?.Concat(ConcurrentBefore(node)) ?? [];
    }

    public void Save(SnapshotWriter writer)
    {
        _notLive.Save(writer);
        _items.Save(writer);
        Winners.Cache.Save(writer);
    }

    public void Restore(SnapshotReader reader)
    {
        _notLive.Restore(reader);
        _items.Restore(reader);
        Winners.Cache.Restore(reader);
    }

    private static List<Settled<SpaceState>> NodesOf(Settlement settled, int[] open)
    {
        List<Settled<SpaceState>> nodes = [];
        var node = settled.Last!;
        foreach (int place in open.Select(entry => settled.State.Open[entry]).OrderDescending())
        {
            while (node.Place > place) node = node.Before!;
            nodes.Add(node);
        }
        return nodes;
    }

    private int[]? CachedNotLiveAt(int entry) => _notLive.Find(entry) is { } bytes ? new SnapshotReader(bytes).ReadInts().ToArray() : null;

    private IEnumerable<int> ConcurrentBefore(Settled<SpaceState> node)
    {
        for (var other = node.Before; other is not null && node.Place - other.Place <= RivalDistance; other = other.Before)
        {
            if (!_log.Precedes(other.Entry, node.Entry)) yield return other.Entry;
        }
    }

    // A member can base transactions on any number of old versions. So the work in advance ends once it has cost about one replay.
    private byte[]? WithinBudget(Settlement settled, Func<byte[]?> encode)
    {
        if (_judgedCount > _log.Count + Settlement.ReviewedMax) return null;
        long before = order.JudgedCount;
        byte[]? bytes = encode();
        // Old versions must not push the present one out of the settler's cache.
        space.Space.Settle(settled.Version);
        _judgedCount += order.JudgedCount - before;
        return bytes;
    }

    private byte[] EncodeNotLive(int entry)
    {
        var writer = new SnapshotWriter();
        writer.WriteInts([.. NotLiveAt(entry)]);
        return writer.ToArray();
    }

    private byte[]? EncodeItems(int entry)
    {
        var writer = new SnapshotWriter();
        long total = 0;
        foreach (var (map, key) in ItemsReadBy(entry).Distinct())
        {
            if (space.MapAt(map, _log.VersionBefore(entry))?.Find(key) is not { } item) continue;
            total += item.Text.Length;
            if (total > EntryBytesCache.BytesMax) return null;
            writer.WriteString(map);
            writer.WriteString(key);
            writer.WriteBytes(item.Text);
        }
        return writer.ToArray();
    }

    private IEnumerable<(string Map, string Key)> ItemsReadBy(int entry) => ((SpaceEntry.Transact)space.EntryAt(entry)).Ops
        .Where(operation => operation.Payload.Text("action") is "update" or "increment")
        .Select(operation => (operation.Target.Name, RuledPayloads.KeyOf(operation.Payload)));

    private const int RivalDistance = 256;
}
