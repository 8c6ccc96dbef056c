using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>At random points, saves the snapshot of a private object, or restores the last one and compares it with a replay.</summary>
/// <remarks>The check has its own randomness, and writes to no disk, so it changes no event of a run. A peer restarts from these snapshots.</remarks>
internal sealed class SnapshotCheck(int seed)
{
    private readonly Random _random = new(seed);
    private readonly Dictionary<(HonestPeer, ContentHash), int> _seenEntries = [];

    /// <summary>The number of snapshots that were restored and compared.</summary>
    public int Comparisons { get; private set; }

    /// <summary>Looks at a peer after one of its steps. Returns the first difference, or null.</summary>
    public Violation? Look(HonestPeer peer)
    {
        if (!peer.IsUp) return null;
        foreach (var driver in peer.Tab.Replicas.Open)
        {
            if (driver is not { Object: PrivateObject, Local: { HasUnstored: false, Durable.Count: <= EntriesMax } local }) continue;
            if (_seenEntries.GetValueOrDefault((peer, driver.Id)) == local.Durable.Count) continue;
            _seenEntries[(peer, driver.Id)] = local.Durable.Count;
            if (SaveOrCompare(local) is { } difference) return new("snapshot", $"on {peer.Name}, a snapshot and a replay show {difference}");
        }
        return null;
    }

    private string? SaveOrCompare(LocalObject local)
    {
        try
        {
            if (_random.Next(SaveEvery) == 0 && local.Snapshot.UnsavedEntries > 0) Save(local.Members!);
            return _random.Next(CompareEvery) == 0 ? Compare(local) : null;
        }
        catch (JournalException)
        {
            return null;   // A step has damaged the disk.
        }
    }

    private string? Compare(LocalObject local)
    {
        var restored = Open(local, local.Snapshot.Store);
        if (restored.Contents is null) return null;
        if (restored.Snapshot.IsRestored)
        {
            Comparisons++;
            int earlier = _random.Next(local.Durable.Count);
            foreach (var (shown, replayed) in Describe(restored, earlier).Zip(Describe(Open(local, store: null), earlier)))
                if (shown != replayed) return $"'{shown}' and '{replayed}'";
        }
        Save(restored);
        return null;
    }

    private static MemberView Open(LocalObject local, ISnapshotStore? store) =>
        new((PrivateObject)local.Replica.Object!, new MemberKeys(local.Journal, local.DecryptionKey!)) { Snapshot = new(store) };

    private static void Save(MemberView view)
    {
        if (view.Snapshot.Store is MemorySnapshots store && view.Snapshot.Create(view.Keys) is { } snapshot) store.Write(view.Outer.Id, snapshot);
    }

    private static List<string> Describe(MemberView view, int earlierEntry)
    {
        var (outer, contents) = (view.Outer.Scope.Log, view.Contents!);
        var inner = contents.Scope.Log;
        List<string> lines = [$"{inner.Count} entries", $"waiting: {string.Join(' ', view.WaitingEntries.Order())}", $"moves: {string.Join(' ', view.Moves)}"];
        foreach (var version in new[] { outer.FrontierVersion, outer.VersionOf(earlierEntry) })
        {
            var at = view.At(version)!.Value.At;
            lines.Add($"heads: {string.Join(' ', inner.PositionOf(at))}");
            lines.Add($"state: {ObjectState.Of(contents, at).Head.Root}");
        }
        return lines;
    }

    private const int SaveEvery = 8, CompareEvery = 24;
    private const int EntriesMax = 400;   // Hostile members write thousands, and each comparison replays them all.
}
