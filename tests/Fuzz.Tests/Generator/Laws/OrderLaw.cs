using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Replays a history in other orders, with reads and reloads between arrivals, and compares the outcomes.</summary>
internal static class OrderLaw
{
    public static void Check(History history, Dice dice)
    {
        string[] expected = Outcome.Of(history.Source);
        Compare(expected, Replay(history, dice, isNewestFirst: true, reloads: 0), "in the opposite order");
        var device = Replay(history, dice, isNewestFirst: false, reloads: 2);
        Compare(expected, device, "in a random order");
        device.Reload();
        Compare(expected, device, "after a reload");
    }

    private static Device Replay(History history, Dice dice, bool isNewestFirst, int reloads)
    {
        var permissions = history.Permissions is { } other ? new Device(other.Accepted[0], Cast.Ann.Device) : null;
        var pendingPermissions = new Queue<Entry>(Reorder(history.Permissions?.Accepted ?? [], dice, isNewestFirst));
        var device = new Device(history.Accepted[0], Cast.Ann.Device, permissions);
        foreach (var entry in Reorder([.. history.Accepted, .. history.Refused], dice, isNewestFirst))
        {
            Judgement verdict;
            while ((verdict = device.Receive(entry)) is Judgement.Waiting && pendingPermissions.TryDequeue(out var next))
                permissions!.ReceiveAll([next]);
            if (device.Log.Contains(entry.Hash) != history.Log.Contains(entry.Hash))
                throw new Violation(Law.Order, $"an entry is valid in only one order: {verdict}");
            if (dice.Next(history.Log.Count) < Reads) Outcome.ItemsOf(device);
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

    private static void Compare(string[] expected, Device device, string situation)
    {
        string[] actual = Outcome.Of(device);
        string? lost = expected.Except(actual).FirstOrDefault(), added = actual.Except(expected).FirstOrDefault();
        Violation.Require(lost is null && added is null, Law.Order, $"the outcome differs: {situation}, '{lost}' became '{added}'");
    }

    private const int Reads = 20;
}
