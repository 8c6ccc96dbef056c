using Hhs.Model.Packing;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>Saves and restores all that a space with rules has computed from its log, so that a start judges no entry again.</summary>
/// <remarks>
/// The snapshot has the appointments, the order with its verdicts, and the states at a few places. It also has the payloads that will be read again:
/// those of the review, and those of unsealed entries, which a late entry can reorder. Any other state is replayed from the nearest saved one.
/// </remarks>
internal sealed class RuledSnapshot(RuledSpace space, RuledOrder order, RuledEntryReader entries, SavedStates states)
{
    private readonly DagLog _log = space.Space.Scope.Log;

    /// <summary>Writes the snapshot. The space then goes on with the saved states, and drops all others.</summary>
    public void Save(SnapshotWriter writer)
    {
        var settled = space.Space.Settle(_log.FrontierVersion);
        var settler = order.SettlerAt(settled.Version);
        var nodes = NodesToSave(settled, settler.States);
        RuledState[] saved = [.. nodes.Select(node => (RuledState)settler.StateOf(node))];
        entries.KeepTexts(space.Review.Prepare(settled).Concat(LatestEntries(settled.Last!)));

        order.Appointments.Save(writer);
        settler.Save(writer, settled.Last!);
        writer.WriteInts([.. nodes.Select(node => node.Place)]);
        settler.States.Reset(ByNode(nodes, states.Save(writer, saved, space.Indexes)));
        entries.Texts.Save(writer);
        space.Review.Save(writer);
        order.KeepOnly(settler);
        entries.ClearBacklog();
    }

    public void Restore(SnapshotReader reader)
    {
        order.Appointments.Restore(reader);
        var settler = order.SettlerAt(_log.FrontierVersion);
        var all = settler.Restore(reader);
        var nodes = Array.ConvertAll(reader.ReadInts().ToArray(), place => all[place]);
        settler.States.Reset(ByNode(nodes, states.Restore(reader)));
        entries.Texts.Restore(reader);
        space.Review.Restore(reader);
    }

    private static Dictionary<Settled<SpaceState>, Func<SpaceState>> ByNode(IEnumerable<Settled<SpaceState>> nodes, Lazy<SpaceState>[] states) =>
        nodes.Zip(states).ToDictionary(pair => pair.First, Func<SpaceState> (pair) => () => pair.Second.Value);

    // Chooses the last node, the last seal, the last final entry, and the oldest cached states within 16, 128, 1,024... places of the end.
    private List<Settled<SpaceState>> NodesToSave(Settlement settled, StateCache<SpaceState> cache)
    {
        var last = settled.Last!;
        long finalPlace = _log.HistorySizeOf(settled.FinalVersion) - 1;
        HashSet<Settled<SpaceState>> nodes = [last, last.Seal!];
        var oldest = last;
        long distance = FirstDistance;
        for (var node = last; node is not null; node = node.Before)
        {
            if (node.Place == finalPlace) nodes.Add(node);
            if (cache.Has(node)) oldest = node;
            if (last.Place - node.Place < distance) continue;
            nodes.Add(oldest);
            distance *= DistanceFactor;
        }
        return [.. nodes.OrderByDescending(node => node.Place)];
    }

    private static IEnumerable<int> LatestEntries(Settled<SpaceState> last)
    {
        int count = Math.Clamp(last.Place - last.Seal!.Place, FirstDistance * DistanceFactor, RuledEntryReader.RecentMax);
        for (var node = last; node is not null && last.Place - node.Place < count; node = node.Before) yield return node.Entry;
    }

    private const int FirstDistance = 16;
    private const int DistanceFactor = 8;
}
