namespace Hhs.Model;

/// <summary>Settles a version of a log: puts its entries into one total order, and decides for each whether it is applied or rolled back.</summary>
/// <remarks>
/// <para>The result depends only on the version's entries.
/// To save work, the class starts from the order of a nearby version that is already settled.
/// It recomputes only from the first position that the new entries affect.</para>
/// <para>A seal is an entry that makes its history final, so
/// recomputing normally goes back no further than the last seal. A new seal or a change of rights can affect everything after that seal.
/// Only concurrent seals can affect earlier entries.</para>
/// <para>Not thread-safe. Source: docs/protocol/spaces.md.</para>
/// </remarks>
/// <typeparam name="TState">The immutable state that entries are applied to.</typeparam>
internal sealed class Settler<TState>(DagLog log, ISettlingRules<TState> rules) where TState : class
{
    // For each entry number, the cached total order of the version that consists of that entry and its history. Null if it is not computed yet.
    private readonly List<Settled<TState>?> _orderByEntry = [];
    private readonly List<int> _historySizes = [];
    private readonly List<(DagVersion Version, Settled<TState> Last)> _recent = [];
    private long _nodesSinceTrim;

    internal StateCache<TState> States { get; } = new();

    /// <summary>Computes the total order of a version's entries as a linked list, and returns its last node. Returns null for the empty version.</summary>
    public Settled<TState>? At(DagVersion version)
    {
        CatchUp();
        version = log.MinimalCover(version);
        if (version.Tips.Length == 0) return null;
        if (version.Tips.Length == 1 && _orderByEntry[version.Tips[0]] is { } own) return own;
        for (int i = 0; i < _recent.Count; i++)
        {
            if (!_recent[i].Version.Tips.SequenceEqual(version.Tips)) continue;
            var found = _recent[i];
            _recent.RemoveAt(i);
            _recent.Insert(0, found);
            return found.Last;
        }
        if (_nodesSinceTrim > StateCache<TState>.RecentMax + ((long)NodesPerEntryMax * log.Count))
            KeepOnlyPrefixesOf(_recent.Select(recent => recent.Last).MaxBy(node => node.Place));
        var last = Extend(NearestBelow(version), version);
        AddRecent(version, last);
        return last;
    }

    /// <summary>Returns the state after a node. If it is not cached, it is recomputed from the nearest cached state.</summary>
    public TState StateOf(Settled<TState> settled)
    {
        if (States.Find(settled) is { } cached) return cached;
        var since = new Stack<Settled<TState>>();
        var node = settled;
        for (; node is not null && !States.Has(node); node = node.Before) since.Push(node);
        var state = node is null ? null : States.Find(node);
        while (since.TryPop(out var next))
        {
            state = rules.Settle(next.Entry, next.Place, state, next.Authority).After;
            if (next.IsCheckpoint || next == settled) States.AddRecent(next, state);
        }
        return state!;
    }

    private bool HasOnlyOwnHistory(Settled<TState> node) => _historySizes[node.Entry] == node.Place + 1;

    private void AddRecent(DagVersion version, Settled<TState> last)
    {
        if (_recent.Count == RecentMax) _recent.RemoveAt(RecentMax - 1);
        _recent.Insert(0, (version, last));
    }

    private void CatchUp()
    {
        for (int entry = _orderByEntry.Count; entry < log.Count; entry++)
        {
            _orderByEntry.Add(null);
            _historySizes.Add(CountHistory(entry));
        }
    }

    private int CountHistory(int entry)
    {
        var links = log.LinksOf(entry);
        if (links is [>= 0 and var only]) return _historySizes[only] + 1;
        bool isSibling = entry > 0 && links.SequenceEqual(log.LinksOf(entry - 1));
        return isSibling ? _historySizes[entry - 1] : (int)log.HistorySizeOf(entry);
    }

    // Each merge of long branches has an order of its own, so keeping all orders would take memory that grows with the square of the log.
    // The orders that are prefixes of the given one stay, because they need no further nodes.
    private void KeepOnlyPrefixesOf(Settled<TState>? last)
    {
        var kept = new List<Settled<TState>>();
        for (var node = last; node is not null; node = node.Before)
        {
            if (_orderByEntry[node.Entry] == node || (node.Seal == node && HasOnlyOwnHistory(node))) kept.Add(node);
        }
        for (int entry = 0; entry < _orderByEntry.Count; entry++) _orderByEntry[entry] = null;
        foreach (var node in kept) _orderByEntry[node.Entry] = node;
        _nodesSinceTrim = 0;
    }

    // Returns the largest version within `version` whose order is already cached, together with that order. Returns the empty version if there is none.
    private (DagVersion Version, Settled<TState>? Last) NearestBelow(DagVersion version)
    {
        (DagVersion Version, Settled<TState>? Last) best = (DagVersion.Empty, null);
        foreach (var (other, last) in _recent)
        {
            if (last.Place > (best.Last?.Place ?? -1) && log.Includes(version, other)) best = (other, last);
        }
        foreach (int tip in version.Tips)
        {
            if (_historySizes[tip] - 1 <= (best.Last?.Place ?? -1)) continue;
            int at = tip;
            // Walk back through first predecessors to an entry for which the order of its history is cached.
            // Usually that is the starting entry itself, or a near ancestor.
            for (int step = 0; step < StepsDownMax && _orderByEntry[at] is null && log.LinksOf(at) is [var first, ..]; step++) at = log.NewestOf(first);
            if (_orderByEntry[at] is { } own && own.Place > (best.Last?.Place ?? -1)) best = (log.VersionOf(at), own);
        }
        return best;
    }

    private Settled<TState> Extend((DagVersion Version, Settled<TState>? Last) known, DagVersion version)
    {
        var difference = new AuthorityDifference(log, rules, known.Version);
        var added = log.EntriesBetween(known.Version, version);
        bool haveRightsChanged = known.Last is { } end && difference.Between(end.Authority, version);
        var newSeals = added.Where(rules.IsSeal).ToList();
        var prefix = (newSeals.Count, haveRightsChanged) switch
        {
            (> 0, _) => LastSealBelow(known.Last, newSeals),
            (_, true) => known.Last!.Seal,
            _ => LastUnmoved(known.Last, added),
        };
        var old = NodesAfter(known.Last, prefix);
        var order = newSeals.Count > 0 ? OrderBySeals(prefix, version)
            : [.. SettledOrder.Sort(log, [.. old.Select(node => node.Entry), .. added], rules.RankOf).Select(entry => (entry, version))];

        int next = 0;
        while (next < old.Count && old[next].Entry == order[next].Entry
            && !(difference.Between(old[next].Authority, order[next].Authority) && rules.RestsOnAuthority(old[next].Entry))) prefix = old[next++];
        for (; next < order.Count; next++) prefix = AppendNode(prefix, order[next].Entry, order[next].Authority);
        return prefix!;
    }

    private Settled<TState> AppendNode(Settled<TState>? before, int entry, DagVersion authority)
    {
        int place = before is null ? 0 : before.Place + 1;
        var (verdict, after) = rules.Settle(entry, place, before is null ? null : StateOf(before), authority);
        var settled = new Settled<TState>(before, entry, rules.IsSeal(entry), authority, verdict, after);
        _nodesSinceTrim++;
        // The list built so far may also be the order of a smaller version: this entry with its history. If so, cache it for that version.
        // The list must contain no other entries, and `authority` must contain no additional entry that takes a right away.
        if (_orderByEntry[entry] is null && HasOnlyOwnHistory(settled) && KnowsAllBarriers(settled)) _orderByEntry[entry] = settled;
        States.Add(settled);
        return settled;
    }

    private bool KnowsAllBarriers(Settled<TState> node)
    {
        // The previous entry is an ancestor. If that one knows all barriers of the same authority, no search is needed.
        if (node.Before is { } before && before.Authority == node.Authority && _orderByEntry[before.Entry] == before) return true;
        return !rules.BarriersBetween(log.VersionOf(node.Entry), node.Authority).Any();
    }

    // Returns the last node of the existing order that keeps its position when the `added` entries are inserted.
    // An added entry cannot go before its predecessors. Nor can it go before the last seal (an entry that makes its history final).
    // So the order is unchanged up to the earliest position that any added entry could take.
    private Settled<TState>? LastUnmoved(Settled<TState>? last, IReadOnlyList<int> added)
    {
        var addedSet = added.Count > 1 ? added.ToHashSet() : null;
        var waiting = new Dictionary<int, List<int>>();
        var heads = new HashSet<int>();
        foreach (int entry in added)
        {
            // One entry stands for a whole shared merge. That can only make the unchanged part shorter.
            var prev = log.LinksOf(entry);
            if (SharedMerges.AreAmong(prev)) prev = Array.ConvertAll(prev.ToArray(), log.NewestOf);
            bool isHead = true;
            foreach (int p in prev) isHead &= addedSet?.Contains(p) != true;
            if (!isHead) continue;
            heads.Add(entry);
            foreach (int p in prev)
            {
                if (!waiting.TryGetValue(p, out var list)) waiting.Add(p, list = new(1));
                list.Add(entry);
            }
        }
        var node = last;
        for (; node is not null && node.Seal != node; node = node.Before)
        {
            if (!waiting.TryGetValue(node.Entry, out var satisfied)) continue;
            heads.ExceptWith(satisfied);
            if (heads.Count == 0) break;
        }
        return node;
    }

    // Returns the last existing seal (an entry that makes its history final) that is an ancestor of all new seals.
    // The order up to that seal stays unchanged, because no new seal can be ordered before it.
    private Settled<TState>? LastSealBelow(Settled<TState>? last, List<int> newSeals)
    {
        var seal = last?.Seal;
        while (seal is not null && !newSeals.All(other => log.Precedes(seal.Entry, other))) seal = seal.Before?.Seal;
        return seal;
    }

    private static List<Settled<TState>> NodesAfter(Settled<TState>? last, Settled<TState>? prefix)
    {
        var nodes = new List<Settled<TState>>();
        for (var node = last; node != prefix; node = node!.Before) nodes.Add(node!);
        nodes.Reverse();
        return nodes;
    }

    private List<(int Entry, DagVersion Authority)> OrderBySeals(Settled<TState>? prefix, DagVersion version)
    {
        var order = new List<(int, DagVersion)>();
        // The prefix ends with a seal, whose authority is the combined history of all seals up to that one.
        var covered = prefix?.Authority ?? DagVersion.Empty;
        foreach (int seal in SettledOrder.SortSeals(log, log.EntriesBetween(covered, version), rules.IsSeal, rules.RankOf))
        {
            var before = covered;
            covered = log.MinimalCover(log.VersionOf([.. covered.Tips, seal]));
            Take(log.EntriesBetween(before, covered), covered);
        }
        Take(log.EntriesBetween(covered, version), version);
        return order;

        void Take(IReadOnlyList<int> part, DagVersion from)
        {
            foreach (int entry in SettledOrder.Sort(log, part, rules.RankOf)) order.Add((entry, from));
        }
    }

    /// <summary>
    /// Checks whether already ordered entries may need new permission checks. That can happen if only one of two versions contains a revoke.
    /// </summary>
    /// <remarks>A revoke affects only concurrent and later entries. So a revoke is skipped if all ordered entries are in its history.</remarks>
    private sealed class AuthorityDifference(DagLog log, ISettlingRules<TState> rules, DagVersion settled)
    {
        private (DagVersion One, DagVersion Other, bool Answer)? _last;

        public bool Between(DagVersion one, DagVersion other)
        {
            if (ReferenceEquals(one, other) || one.Tips.SequenceEqual(other.Tips)) return false;
            if (_last is { } last && ReferenceEquals(last.One, one) && ReferenceEquals(last.Other, other)) return last.Answer;
            bool answer = rules.BarriersBetween(one, other).Any(barrier => !log.Includes(log.VersionOf(barrier), settled));
            _last = (one, other, answer);
            return answer;
        }
    }

    private const int NodesPerEntryMax = 8;
    private const int RecentMax = 8;
    private const int StepsDownMax = 4096;
}
