namespace Hhs.Protocols;

/// <summary>Announces a long history to one peer in portions, called stages, so that the peer never requests more than it can buffer.</summary>
/// <remarks>
/// <para>Given the real frontier, a peer that is far behind would request everything at once.
/// A TypeScript peer stalls beyond about 1,000 entries.
/// An Hhs.Actors peer would have to buffer all headers before the first payload, because headers are sent newest first.</para>
/// <para>Each stage adds a fixed number of entries to those that the peer has.
/// They are taken in storage order, so no predecessor is left out. An object that is smaller than one stage has no overhead.</para>
/// <para>A peer that supports the binary entry format gets the next stage halfway through the current one, so that it never waits.</para>
/// </remarks>
internal sealed class StagedAnnouncer(int stageEntries)
{
    // The index of the first local entry that the peer may lack. The peer has all earlier entries, and those later entries whose bit is set in `_bits`.
    private int _firstMissing;
    private ulong[] _bits = [];
    private int _bitsStart;   // The entry of the first bit.
    private int _stageEnd;
    private Position? _tips;
    // The peer's heads that have no successor in the portion of the history (stage) being announced.
    private readonly HashSet<int> _uncoveredTips = [];
    private int _stuckAt = -1;
    private bool _announcesAll;
    private int _part;

    /// <summary>
    /// Whether the next portion of the history (stage) is announced as soon as the peer has half of the current portion, instead of all of it.
    /// </summary>
    public bool IsEarly { get; init; }

    /// <summary>Whether the peer is a logged-in device. Thousands can join at once, and most lack only the latest entries.</summary>
    public bool IsDevice { get; init; }

    /// <summary>Records which local entries the peer has, according to its announced frontier. Unknown heads are ignored.</summary>
    public void OnPeerFrontier(Position announced, ISyncReplica replica)
    {
        if (announced.Equals(replica.Frontier)) { _firstMissing = replica.Count; return; }
        if (replica.Count > stageEntries) MarkHistory(announced, replica);
    }

    /// <summary>
    /// Returns the oldest entries that the peer lacks, up to the given count. An entry is included only if the peer has all its predecessors.
    /// </summary>
    public List<ContentHash> OldestMissing(Position has, ISyncReplica replica, int countMax)
    {
        MarkHistory(has, replica);
        var lowest = new List<ContentHash>();
        for (int index = _firstMissing; index < replica.Count && index - _firstMissing < stageEntries && lowest.Count < countMax; index++)
        {
            if (Has(index)) continue;
            bool hasAll = true;
            foreach (int prev in replica.PrevAt(index)) hasAll &= prev < _firstMissing || Has(prev);
            if (hasAll) lowest.Add(replica.HashAt(index));
        }
        return lowest;
    }

    /// <summary>Returns the oldest entries that the peer lacks, up to the given count, also those whose predecessors it lacks.</summary>
    public List<ContentHash> Missing(Position has, ISyncReplica replica, int countMax)
    {
        MarkHistory(has, replica);
        var indices = Enumerable.Range(_firstMissing, Math.Clamp(replica.Count - _firstMissing, 0, stageEntries));
        return [.. indices.Where(index => !Has(index)).Take(countMax).Select(index => replica.HashAt(index))];
    }

    private void MarkHistory(Position announced, ISyncReplica replica)
    {
        if (IsDevice && _firstMissing == 0 && _bits.Length == 0) _firstMissing = FindFirstMissing(announced, replica);
        var walk = new Stack<int>();
        foreach (var tip in announced.Hashes) { if (replica.TryIndex(tip, out int index)) Visit(index, walk); }
        while (walk.TryPop(out int index))
        {
            foreach (int prev in replica.PrevAt(index)) Visit(prev, walk);
        }
        while (Has(_firstMissing) && _firstMissing < replica.Count) _firstMissing++;
    }

    // Searches back from the local heads, so the cost depends on the entries that the peer lacks. Returns 0 if they reach too far back.
    private static int FindFirstMissing(Position announced, ISyncReplica replica)
    {
        var (shared, missing) = (IndicesOf(announced, replica), IndicesOf(replica.Frontier, replica));
        int count = missing.Max() + 1, first = count;
        if (!shared.Any(index => index >= count / 2)) return 0;
        shared.Add(0);   // Each deferred grant follows the create entry, so that entry must not keep the search going.
        missing.ExceptWith(shared);
        for (int index = count - 1; missing.Count > 0; index--)
        {
            if (index < count / 2) return 0;
            bool isMissing = missing.Remove(index);
            if (isMissing) first = index;
            else if (!shared.Contains(index)) continue;
            foreach (int prev in replica.PrevAt(index))
            {
                if (!isMissing) shared.Add(prev);
                if (shared.Contains(prev)) missing.Remove(prev);
                else missing.Add(prev);
            }
        }
        return first;
    }

    private static HashSet<int> IndicesOf(Position heads, ISyncReplica replica)
    {
        var indices = new HashSet<int>();
        foreach (var head in heads.Hashes) { if (replica.TryIndex(head, out int index)) indices.Add(index); }
        return indices;
    }

    /// <summary>Returns the frontier to announce to the peer, given the peer's latest frontier.</summary>
    public Position FrontierToAnnounce(Position? announced, ISyncReplica replica)
    {
        // Process the peer's frontier again, because heads that this node lacked when they were announced may have arrived since.
        if (announced is not null) OnPeerFrontier(announced, replica);
        if (_announcesAll || replica.Count - _firstMissing <= stageEntries) return LimitToMessage(replica.Frontier);
        int leftMax = IsEarly ? stageEntries / 2 : 0;
        if (_tips is null || _stageEnd - _firstMissing <= leftMax) StartNextStage(replica, announced ?? Position.Empty);

        // Announce the heads of the current stage (a portion of the history).
        // Also echo the peer's heads as a receipt, because the peer may be sending its own history in stages.
        // Do not echo heads that belong to the current stage.
        // They change with each entry that the peer receives, and each change would cause another announcement.
        return announced is null ? LimitToMessage(_tips!) : LimitToMessage(Position.Of([.. _tips!, .. announced.Where(tip => IsOutsideStage(tip, replica))]));
    }

    /// <summary>Returns the full local frontier, limited to one message. It is used for a peer that does not announce its own frontier.</summary>
    public Position FullFrontier(ISyncReplica replica) => LimitToMessage(replica.Frontier);

    /// <summary>Moves on to the next part of a frontier that is too large for one message.</summary>
    public void NextPart() => _part++;

    /// <summary>
    /// Stops announcing the history in portions if the peer has made no progress since the last call.
    /// The peer may not want the entries of the current portion, so it gets the full frontier from then on.
    /// </summary>
    public void GiveUpIfStuck()
    {
        if (_tips is not null && _stuckAt == _firstMissing) _announcesAll = true;
        _stuckAt = _firstMissing;
    }

    private void Visit(int index, Stack<int> walk)
    {
        if (index < _firstMissing || Has(index)) return;
        Set(index);
        walk.Push(index);
    }

    private void Set(int index)
    {
        if (index < _firstMissing) return;
        if (_bits.Length == 0) _bitsStart = _firstMissing & ~63;
        int word = (index - _bitsStart) >> 6;
        if (word >= _bits.Length) Array.Resize(ref _bits, Math.Max(word + 1, _bits.Length * 2));
        _bits[word] |= 1UL << (index & 63);
    }

    // Call it only for entries from _firstMissing on.
    private bool Has(int index)
    {
        int word = (index - _bitsStart) >> 6;
        return word < _bits.Length && (_bits[word] & (1UL << (index & 63))) != 0;
    }

    private bool IsOutsideStage(ContentHash tip, ISyncReplica replica) =>
        replica.TryIndex(tip, out int index) && (index >= _stageEnd || _uncoveredTips.Contains(index));

    private void StartNextStage(ISyncReplica replica, Position announced)
    {
        var tips = new HashSet<int>();
        int taken = 0;
        _uncoveredTips.Clear();
        foreach (var tip in announced.Hashes) { if (replica.TryIndex(tip, out int index)) _uncoveredTips.Add(index); }
        for (_stageEnd = _firstMissing; _stageEnd < replica.Count && taken < stageEntries; _stageEnd++)
        {
            if (Has(_stageEnd)) continue;
            taken++;
            foreach (int prev in replica.PrevAt(_stageEnd)) { if (!tips.Remove(prev)) _uncoveredTips.Remove(prev); }
            tips.Add(_stageEnd);
        }
        _tips = _stageEnd == replica.Count ? replica.Frontier : Position.Of([.. tips.Select(replica.HashAt)]);
    }

    // Returns as many heads as fit into one message.
    // If there are more, each call to `NextPart` selects the next subset, so that the peer eventually learns all heads.
    private Position LimitToMessage(Position tips)
    {
        if (tips.Count <= WireLimits.HashesMax) return tips;
        int from = (int)((long)_part * WireLimits.HashesMax % tips.Count);
        int over = Math.Max(from + WireLimits.HashesMax - tips.Count, 0);
        return Position.Of([.. tips.Hashes[from..Math.Min(from + WireLimits.HashesMax, tips.Count)], .. tips.Hashes[..over]]);
    }
}
