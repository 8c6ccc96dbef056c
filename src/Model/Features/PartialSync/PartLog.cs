using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Parts;

/// <summary>Beginning of a part's log, made from what its base has.</summary>
/// <remarks>
/// The entries stand in lanes, each on the one before: those that wrote one place are in different lanes, so that none replaces another. All
/// are below the entry that stands for the base (<see cref="DagLog.EndBase"/>), and what comes later replaces them as it replaces what they stand for.
/// So a part is an ordinary object, which the types judge and show by the code that they have. Views over states alone would need a second implementation
/// of every type, and items stored as entries would have names that nobody else has.
/// </remarks>
internal static class PartLog
{
    /// <summary>Fills the log of an object that has none yet.</summary>
    /// <param name="obj">The object, open on an empty log.</param>
    /// <param name="tips">The version that the base is.</param>
    /// <param name="held">What the part has.</param>
    /// <param name="hold">Told each payload by the name of its entry, before any view asks for it.</param>
    /// <exception cref="InvalidDataException">An item is not as its type has it.</exception>
    public static void Begin(ReplicatedObject obj, Position tips, HeldPart held, Action<ContentHash, Literal.Map> hold)
    {
        var log = obj.Scope.Log;
        var given = held.Ranges.GroupBy(range => range.Collection).SelectMany(ranges => GivenEntry.Of(obj, Together([.. ranges]))).ToList();
        // The create entry has written what a field still holds from the beginning; all else is told by the others.
        var begun = given.Where(entry => entry.Name == obj.Id).SelectMany(entry => obj.Describe(entry.Payload, obj.Id)).ToHashSet();
        log.Append(new(obj.Id, Position.Empty, obj.Id), [.. obj.TagsOfCreate().Where(tag => tag.Key == ReplicatedObject.ObservesKey || begun.Contains(tag))]);
        Lay(given.Where(entry => entry.Name != obj.Id), [obj.Id], (entry, on) => Append(entry.Name, entry.Payload, on));
        if (AuthorityOf(obj) is { } authority && AdvancedTo(held) is { } version)
        {
            var advance = Types.Capabilities.CapabilityPayloads.RefAdvance(authority.References[0], version).With(SignedPayload.Author, "");
            Append(CanonicalJson.Hash(advance), advance, log.Frontier);
        }
        log.EndBase(tips);

        ContentHash Append(ContentHash name, Literal.Map payload, Position on)
        {
            var whole = AuthorityOf(obj) is null || payload.Has(SignedPayload.Author) ? payload : payload.With(SignedPayload.Author, "");
            hold(name, whole);
            log.Append(new(name, on, name), [.. obj.Describe(whole, name)]);
            return name;
        }
    }

    /// <summary>Appends entries in lanes, each on the one before; answers the last ones.</summary>
    /// <param name="entries">The entries.</param>
    /// <param name="on">What the lanes begin on.</param>
    /// <param name="append">Appends one on top of a position, and answers its name.</param>
    public static IReadOnlyList<ContentHash> Lay(IEnumerable<GivenEntry> entries, Position on, Func<GivenEntry, Position, ContentHash> append)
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

    /// <summary>What judges who may write an object; null for none.</summary>
    public static ObjectAuthority? AuthorityOf(ReplicatedObject obj) => (obj as GuardedObject)?.Authority ?? (obj as Types.Set.ReplicatedSet)?.Authority;

    // Ranges can overlap, and one entry can have written into several.
    private static HeldRange Together(HeldRange[] ranges)
    {
        if (ranges.Length == 1 || ranges[0].Items.All(item => item.Key.IsEmpty)) return ranges[0];
        var items = ranges.SelectMany(range => range.Items)
            .DistinctBy(item => Convert.ToHexString(item.Key.Span))
            .Order(Comparer<StateItem>.Create((one, other) => StateTree.Compare(one.Key, other.Key)));
        return ranges[0] with { Items = [.. items] };
    }

    private static Position? AdvancedTo(HeldPart held)
    {
        if (held.Ranges.FirstOrDefault(range => range.Collection == StateNames.Authority) is not { Items: [var item] }) return null;
        if (HeldRange.ValueOf(item) is not Literal.Array hashes) return null;
        return Position.Of([.. hashes.Items.ToArray().Select(EntryOf)]);

        static ContentHash EntryOf(Literal hash) => ContentHash.TryParse((hash as Literal.String)?.Value, out var entry)
            ? entry
            : throw new InvalidDataException("the state has an authority that is none");
    }
}
