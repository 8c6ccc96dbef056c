using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The size of a history, and the work that it causes on a new device in each of the <see cref="Phases"/>.</summary>
/// <remarks>Work is counted in allocated bytes. They do not depend on the machine's speed, and they also bound the memory.</remarks>
internal sealed record Cost(int Entries, long Bytes, long[] Work)
{
    public static readonly string[] Phases = ["validating", "loading and reading", "upkeep and a write"];

    public static Cost Of(History history)
    {
        var device = new Device(history.Accepted[0], Cast.Ann.Device, history.Permissions?.Source);
        long[] work = [WorkOf(() => device.ReceiveAll(history.Accepted)), WorkOf(() => Read(device)), WorkOf(() => Write(device))];
        return new(history.Log.Count, history.Accepted.Sum(BytesOf), work);
    }

    public static long WorkOf(Action action)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    /// <summary>Returns for each phase the added work for each byte that was added to a smaller history.</summary>
    public double[] RatesSince(Cost smaller) => [.. Work.Zip(smaller.Work, (now, before) => (double)(now - before) / (Bytes - smaller.Bytes))];

    private static void Read(Device device)
    {
        device.Reload();
        Outcome.ItemsOf(device);
    }

    private static void Write(Device device)
    {
        if (device.Object is not PrivateObject) return;
        device.Run(new LinkMessages.Tend());
        device.Run(new HonestEdit());
    }

    private static long BytesOf(Entry entry) => JsonText.Write(entry.Payload).Length + (entry.Header.PrevEntryHashes.Count * ContentHash.SizeBytes);
}
