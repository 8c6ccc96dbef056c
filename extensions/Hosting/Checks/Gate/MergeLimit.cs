using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>On an app's server, counts the memory of one object's merges against their users' accounts.</summary>
/// <remarks>
/// <para>
/// A merge has a <see cref="HistoryClock"/> of up to 5.5 bytes for each branch of the log. Each replica must keep it or compute it again.
/// The usual merge shares most of its clock with its predecessors, and costs nothing here.
/// </para>
/// <para>
/// The author pays, because after a restore one device brings back the merges of a whole team. The sender pays if the author is unknown or has no room.
/// So an author at her limit does not hold up the teammate whose history has her entries.
/// </para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="quota">The users' accounts.</param>
/// <param name="server">The server's key.</param>
internal sealed class MergeLimit(LocalObject local, IWriteQuota quota, KeyId server)
{
    /// <summary>Returns true if an entry may be admitted. Otherwise it tells the device that the entry must wait.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="device">The sender.</param>
    /// <param name="payer">Receives the account for <see cref="Charge"/>, or null if the entry costs nothing.</param>
    public bool RequestRoom(Entry entry, KeyId device, out IMergeAccount? payer)
    {
        payer = FindPayer(entry, device);
        return payer?.RequestRoom(device, local.Replica.Id) != false;
    }

    /// <summary>Counts an entry, if it was admitted. Its cost is known only then, so the last entry before the limit may exceed it.</summary>
    public void Charge(IMergeAccount? payer, Entry entry)
    {
        if (payer is not null && Log.TryIndex(entry.Hash, out int index) && CostOf(Log, index) is > 0 and var bytes) payer.Add(local.Replica.Id, bytes);
    }

    /// <summary>Returns the bytes of an entry's clock beyond the amount that any entry may take.</summary>
    public static int CostOf(DagLog log, int entry) => Math.Max(0, log.Clocks.AddedBytesOf(entry) - FreeBytes);

    private DagLog Log => local.Replica.Log;

    private IMergeAccount? FindPayer(Entry entry, KeyId device)
    {
        if (Log.Chains.Count <= FreeChainsMax || entry.Header.PrevEntryHashes.Count < 2 || Log.Contains(entry.Hash)) return null;
        // Only an object with permissions refuses an entry that names a false author.
        var author = local.Replica.Object is GuardedObject { Authority: not null } or ReplicatedSpace ? EntryReview.AuthorOf(entry) : null;
        if (author == server) return null;
        var ofAuthor = author is { } key ? quota.Find(key, local.Journal)?.Merges : null;
        return ofAuthor is { HasRoom: true } ? ofAuthor : quota.Find(device, local.Journal)?.Merges;
    }

    private const int FreeBytes = 1024;
    private const int FreeChainsMax = 128;   // A merge's vector clock for this many branches is smaller than FreeBytes.
}
