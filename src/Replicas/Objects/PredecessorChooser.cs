namespace Hhs.Replicas;

/// <summary>Chooses the predecessors of a new entry when there are more heads (tips) than an entry may list.</summary>
/// <remarks>
/// <para>An omitted head counts as concurrent with the new entry, until a later write merges the two.
/// But the operation must come after all entries that it overrides or needs for validation.
/// So the heads that include those entries are chosen first. The rest are drawn at random, so that different writers merge different heads.</para>
/// <para>Some operations, such as revocations, affect concurrent writes and may omit no head.
/// Before such an operation, this class writes empty entries that merge the heads.</para>
/// </remarks>
/// <param name="replica">The object.</param>
/// <param name="tipsMax">The maximum number of predecessors of an entry; at least two.</param>
internal sealed class PredecessorChooser(Replica replica, int tipsMax)
{
    /// <summary>
    /// Chooses the predecessors of a new operation, and returns them as the heads of a version.
    /// Returns null if the operation cannot be written. To reduce the number of heads, it may first append empty entries that merge them.
    /// </summary>
    /// <param name="operation">The operation, built for the version <paramref name="on"/>.</param>
    /// <param name="on">The base version with all its heads.</param>
    /// <param name="ownEntry">The log index of the author's previous entry, or -1 if it is unknown.</param>
    /// <param name="author">The key that signs the merging entries.</param>
    /// <param name="write">Appends a merging entry.</param>
    /// <param name="why">The reason, if the result is null.</param>
    public DagVersion? Choose(Literal.Map operation, DagVersion on, int ownEntry, SecretKey author, Write write, out Reject why)
    {
        var (log, target) = (replica.Log, replica.Object!);
        bool needsAllHeads = target.AffectsConcurrentWrites(operation);
        why = default;
        while (on.Tips.Length > tipsMax)
        {
            var needed = HeadsCovering(on, [ownEntry, .. ReferencedEntries(operation), .. target.RequiredAncestors(operation, on)]);
            var chosen = log.VersionOf([.. needed.Take(tipsMax), .. RandomOtherHeads(on, needed, tipsMax - needed.Count)]);
            if (!needsAllHeads && needed.Count <= tipsMax) return chosen;
            int mergeEntry = target.PreparatoryOperation(operation, chosen, author) is { } first
                ? write(target.SignAgainAt(first, chosen, author), chosen, out why)
                : -1;
            if (mergeEntry < 0 && !needsAllHeads) return chosen;
            if (mergeEntry < 0)
            {
                why = MergeRefusal(on.Tips.Length, why);
                return null;
            }
            on = new([.. on.Tips.ToArray().Except(chosen.Tips.ToArray()), mergeEntry], log.UnionClock(on.Clock, mergeEntry));
        }
        return on;
    }

    /// <summary>Appends an entry. Returns its log index, or -1 and the reason.</summary>
    public delegate int Write(Literal payload, DagVersion on, out Reject why);

    private Reject MergeRefusal(int tips, Reject refusal)
    {
        string problem = $"{tips} entries were written concurrently, and such an operation must be based on all of them, but can name only {tipsMax}";
        string cause = refusal.Detail is null
            ? "Its author may not write an entry that merges them first"
            : $"The entry that would merge them first is refused: {refusal.Detail}";
        return new(RejectCode.OverLimit, $"{problem}. {cause}");
    }

    // Returns enough heads of the version to cover the given entries. A head covers itself and its ancestors. Entries outside the version are skipped.
    private List<int> HeadsCovering(DagVersion on, IEnumerable<int> entries)
    {
        var log = replica.Log;
        var tips = new List<int>();
        var covered = HistoryClock.Empty;
        foreach (int entry in entries)
        {
            if (entry < 0 || log.Includes(covered, entry) || !log.Includes(on, entry)) continue;
            int tip = entry;
            if (on.Tips.BinarySearch(entry) < 0) foreach (int other in on.Tips) if (log.Precedes(entry, tip = other)) break;
            tips.Add(tip);
            covered = log.UnionClock(covered, tip);
        }
        return tips;
    }

    private int[] RandomOtherHeads(DagVersion on, List<int> needed, int count)
    {
        int[] others = [.. on.Tips.ToArray().Except(needed)];
        if (count <= 0 || count >= others.Length) return count <= 0 ? [] : others;
        var random = new byte[count * sizeof(uint)];
        replica.Object!.Scope.Nonces?.Random.Fill(random);
        for (int i = 0; i < count; i++)
        {
            int at = i + (int)(BitConverter.ToUInt32(random, i * sizeof(uint)) % (uint)(others.Length - i));
            (others[i], others[at]) = (others[at], others[i]);
        }
        return others[..count];
    }

    // Returns the entries whose hashes occur anywhere in an operation, such as a nested object's id or an element's position.
    private IEnumerable<int> ReferencedEntries(Literal literal) => literal switch
    {
        Literal.Array list => list.Items.ToArray().SelectMany(ReferencedEntries),
        Literal.Map map => map.Entries.ToArray().SelectMany(each => ReferencedEntries(each.Key).Concat(ReferencedEntries(each.Value))),
        Literal.String { Value: var text } => ContentHash.TryParse(text, out var hash) && replica.Log.TryIndex(hash, out int entry) ? [entry] : [],
        _ => [],
    };
}
