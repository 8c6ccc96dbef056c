using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Tests;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Budgets of an honest peer: what others can make it hold and do.</summary>
internal static class Budgets
{
    /// <summary>Name of the checker of processor time: the only one that can err.</summary>
    public const string Work = "work";

    /// <summary>The first budget that a peer has overrun; null if none.</summary>
    public static Violation? Overrun(PeerWorld world, HonestPeer peer)
    {
        foreach (var open in peer.Tab.Replicas.Open)
        {
            if (open is not FullCopyDriver { Sync: { } machine }) continue;
            if (machine.PendingPayloadBytes > HonestPeer.Bounds.PendingPayloadBytesMax) return new("budget", $"{peer.Name} holds {machine.PendingPayloadBytes} bytes that it has not admitted");
            if (machine.MissingHeaderCount > WantedNamesMax) return new("budget", $"{peer.Name} holds {machine.MissingHeaderCount} names of entries that nobody has shown");
        }
        if (peer.AllocatedAtOnce > AtOnceMax) return new("budget", $"{peer.Name} has allocated {peer.AllocatedAtOnce} bytes at once");
        if (peer.AllocatedOfLate > InSecondMax) return new("budget", $"{peer.Name} has allocated {peer.AllocatedOfLate} bytes within a second");
        // Honest peers alone need 40 times the bytes, those that unpack long texts of one letter 450 times.
        if (peer.Allocated > (1_000 * (peer.Traffic + peer.Disk.Length)) + (256 << 20)) return new("budget", $"{peer.Name} has allocated {peer.Allocated} bytes for {peer.Traffic} that came and went");
        if (peer.WorkedOfLate > WorkMax * TimeOfNames.Value) return new(Work, $"{peer.Name} has worked for {peer.WorkedOfLate.TotalMilliseconds:F0} ms within a second, {peer.WorkedOfLate / TimeOfNames.Value:F0} times as long as it takes to put {Names} names into a table");
        int most = UnderWayMax(peer);
        foreach (var wire in world.Wires)
        {
            foreach (var end in (ReadOnlySpan<Wire.End>)[wire.One, wire.Other])
                if (end.UnderWay > most && end.Owner == peer.Name) return new("budget", $"{peer.Name} has sent {end.UnderWay} bytes that {end.Far.Owner} has not taken");
        }
        return null;
    }

    private const int AtOnceMax = 128 << 20;   // all that waits is done at once: what may be done in vain takes up to 90 MiB
    private const int InSecondMax = 200 << 20;   // a relay among honest peers needs up to 90 MiB, and so does what may be done in vain at once
    private const int Names = 10_000;
    private const int WantedNamesMax = 8_000;   // as many as the bound on headers has room for
    private const int WorkMax = 2_000;   // a second of a slow machine; honest peers alone need a twentieth

    // Of each object so much may be ahead, with a message that goes beyond it, and one about a part. That stays under way when a full disk has closed the object.
    private static int UnderWayMax(HonestPeer peer) => ((2 * HonestPeer.Bounds.InFlightBytesPerPeerMax) + (128 << 10)) * (peer.MostOpen + 1);

    // How fast this machine is.
    private static readonly Lazy<TimeSpan> TimeOfNames = new(() =>
    {
        var names = Enumerable.Range(0, Names).Select(i => ContentHash.Of(BitConverter.GetBytes(i))).ToArray();
        return Enumerable.Range(0, 20).Min(_ =>
        {
            var time = ThreadTime.Start();
            new HashSet<ContentHash>().UnionWith(names);
            return time.Elapsed;
        });
    });
}
