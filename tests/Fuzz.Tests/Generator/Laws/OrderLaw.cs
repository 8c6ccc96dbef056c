using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Replays a history in other orders, with reads, snapshots and reloads between arrivals, and compares the outcomes.</summary>
internal static class OrderLaw
{
    public static void Check(History history, int seed)
    {
        // Snapshots have their own dice, so that they do not change a seed's orders of arrival.
        Dice dice = new(seed), snapshots = new(~seed);
        string[] expected = Outcome.Of(history.Source);
        Compare(expected, Replay(history, dice, isNewestFirst: true, reloads: 0, snapshots: null), "in the opposite order");
        var device = Replay(history, dice, isNewestFirst: false, reloads: 2, snapshots);
        Compare(expected, device, "in a random order");
        if (device.Object is PrivateObject)
        {
            device.SaveSnapshot();
            device.Reload();
            Compare(expected, device, "after a reload from a snapshot");
            Violation.Require(device.Local.Snapshot.IsRestored, Law.Snapshot, "a valid snapshot is discarded");
        }
        device.Snapshots = null;
        device.Reload();
        Compare(expected, device, "after a reload");
    }

    private static Device Replay(History history, Dice dice, bool isNewestFirst, int reloads, Dice? snapshots)
    {
        var permissions = history.Permissions is { } other ? new Device(other.Accepted[0], Cast.Ann.Device) : null;
        var pendingPermissions = new Queue<Entry>(Reorder(history.Permissions?.Accepted ?? [], dice, isNewestFirst));
        var device = new Device(history.Accepted[0], Cast.Ann.Device, permissions) { Snapshots = snapshots is null ? null : new(snapshots) };
        foreach (var entry in Reorder([.. history.Accepted, .. history.Refused], dice, isNewestFirst))
        {
            Judgement verdict;
            while ((verdict = device.Receive(entry)) is Judgement.Waiting && pendingPermissions.TryDequeue(out var next))
                permissions!.ReceiveAll([next]);
            if (device.Log.Contains(entry.Hash) != history.Log.Contains(entry.Hash))
                throw new Violation(Law.Order, $"an entry is valid in only one order: {verdict}");
            if (dice.Next(history.Log.Count) < Reads) Outcome.ItemsOf(device);
            if (snapshots?.Next(history.Log.Count) < Saves) device.SaveSnapshot();
            if (dice.Next(history.Log.Count) < reloads) device.Reload();
        }
        permissions?.ReceiveAll(pendingPermissions);
        return device;
    }

    // Each entry still comes after its predecessors, as the sync delivers it.
    private static IEnumerable<Entry> Reorder(List<Entry> entries, Dice dice, bool isNewestFirst)
    {
        var successors = entries.Index()
            .SelectMany(each => each.Item.Header.PrevEntryHashes.Select(prev => (Prev: prev, each.Index)))
            .ToLookup(edge => edge.Prev, edge => edge.Index);
        int[] missing = [.. entries.Select(entry => entry.Header.PrevEntryHashes.Count)];
        var ready = new PriorityQueue<Entry, int>(entries.Take(1).Select(create => (create, 0)));
        while (ready.TryDequeue(out var entry, out _))
        {
            yield return entry;
            foreach (int next in successors[entry.Hash])
                if (--missing[next] == 0) ready.Enqueue(entries[next], isNewestFirst ? -next : dice.Next());
        }
    }

    private static void Compare(string[] expected, Device device, string situation) =>
        Outcome.RequireSame(expected, Outcome.Of(device), Law.Order, situation);

    private const int Reads = 20;
    private const int Saves = 4;
}
