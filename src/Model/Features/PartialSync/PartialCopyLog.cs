using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>Builds the start of a partial copy's log: made-up (synthetic) entries that reproduce the contents of a snapshot.</summary>
/// <remarks>
/// <para>The synthetic entries form parallel chains.
/// Entries that wrote the same field are in different chains, so that none overwrites another.
/// All of them precede the entry that represents the snapshot (<see cref="DagLog.FinishSnapshotBase"/>).
/// So later writes overwrite them, just as they overwrite the real entries in a full copy.</para>
/// <para>A partial copy is thus an ordinary object, which each data type validates and reads with its normal code.
/// Reading snapshots directly would need a second implementation of every type.
/// Storing the items as real entries would give them hashes that no other replica has.</para>
/// </remarks>
internal static class PartialCopyLog
{
    /// <summary>Fills an object's empty log with entries that reproduce a snapshot.</summary>
    /// <param name="obj">The object, opened on an empty log.</param>
    /// <param name="tips">The heads of the snapshot's version.</param>
    /// <param name="extent">The ranges loaded from the snapshot.</param>
    /// <param name="storePayload">Receives each synthetic entry's hash and payload, before any view needs the payload.</param>
    /// <exception cref="InvalidDataException">An item does not have the format of its data type.</exception>
    public static void Initialize(ReplicatedObject obj, Position tips, PartialCopyExtent extent, Action<ContentHash, Literal.Map> storePayload)
    {
        var log = obj.Scope.Log;
        var synthetic = extent.Ranges.GroupBy(range => range.Collection).SelectMany(ranges => SyntheticEntry.Of(obj, MergeRanges([.. ranges]))).ToList();
        // The create entry sets initial values for fields, but many of them have since been overwritten.
        // Index it only under the fields that still have their initial values.
        // For the other fields, a read must find the entries that the code below generates from the snapshot.
        var initialTags = synthetic.Where(entry => entry.Name == obj.Id).SelectMany(entry => obj.Describe(entry.Payload, obj.Id)).ToHashSet();
        log.Append(new(obj.Id, Position.Empty, obj.Id),
            [.. obj.TagsOfCreate().Where(tag => tag.Key == ReplicatedObject.ObservesKey || initialTags.Contains(tag))]);
        AppendInLanes(synthetic.Where(entry => entry.Name != obj.Id), [obj.Id], (entry, on) => Append(entry.Name, entry.Payload, on));
        if (AuthorityOf(obj) is { } authority && PermissionsVersionOf(extent) is { } version)
        {
            var advance = Types.Capabilities.CapabilityPayloads.RefAdvance(authority.References[0], version).With(SignedPayload.Author, "");
            Append(CanonicalJson.Hash(advance), advance, log.Frontier);
        }
        log.FinishSnapshotBase(tips);

        ContentHash Append(ContentHash name, Literal.Map payload, Position on)
        {
            var fullPayload = AuthorityOf(obj) is null || payload.Has(SignedPayload.Author) ? payload : payload.With(SignedPayload.Author, "");
            storePayload(name, fullPayload);
            log.Append(new(name, on, name), [.. obj.Describe(fullPayload, name)]);
            return name;
        }
    }

    /// <summary>
    /// Appends the entries as parallel chains, and returns the last entry of each chain.
    /// Two entries that write the same field go into different chains, so that neither overwrites the other.
    /// </summary>
    /// <param name="entries">The entries.</param>
    /// <param name="on">The position at which every chain starts.</param>
    /// <param name="append">Appends one entry on top of a position, and returns the entry's hash.</param>
    public static IReadOnlyList<ContentHash> AppendInLanes(IEnumerable<SyntheticEntry> entries, Position on, Func<SyntheticEntry, Position, ContentHash> append)
    {
        var lanes = new List<(Position Last, HashSet<string> Fields)>();
        foreach (var entry in entries)
        {
            int lane = lanes.FindIndex(each => !entry.Fields.Any(each.Fields.Contains));
            if (lane < 0)
            {
                lane = lanes.Count;
                lanes.Add((on, []));
            }
            lanes[lane].Fields.UnionWith(entry.Fields);
            lanes[lane] = ([append(entry, lanes[lane].Last)], lanes[lane].Fields);
        }
        return [.. lanes.Select(lane => lane.Last[0])];
    }

    /// <summary>Returns the permissions that control writes to an object, or null if it has none.</summary>
    public static ObjectAuthority? AuthorityOf(ReplicatedObject obj) => (obj as GuardedObject)?.Authority ?? (obj as ReplicatedSet)?.Authority;

    // Merges several ranges of one collection into one, without duplicate items.
    // Ranges can overlap, and one entry can have written items in several ranges, but each entry must be reconstructed only once.
    private static SnapshotRange MergeRanges(SnapshotRange[] ranges)
    {
        if (ranges.Length == 1 || ranges[0].Items.All(item => item.Key.IsEmpty)) return ranges[0];
        var items = ranges.SelectMany(range => range.Items)
            .DistinctBy(item => Convert.ToHexString(item.Key.Span))
            .Order(Comparer<StateItem>.Create((one, other) => StateTree.Compare(one.Key, other.Key)));
        return ranges[0] with { Items = [.. items] };
    }

    private static Position? PermissionsVersionOf(PartialCopyExtent extent)
    {
        if (extent.Ranges.FirstOrDefault(range => range.Collection == StateNames.Authority) is not { Items: [var item] }) return null;
        if (SnapshotRange.ValueOf(item) is not Literal.Array hashes) return null;
        return Position.Of([.. hashes.Items.ToArray().Select(EntryOf)]);

        static ContentHash EntryOf(Literal hash) => ContentHash.TryParse((hash as Literal.String)?.Value, out var entry)
            ? entry
            : throw new InvalidDataException("the snapshot names an invalid version of its permissions object");
    }
}
