namespace Hhs.Protocols;

/// <summary>On an app's server, keeps a device's first writes for a moment, until the grant that came with them is stored in the permissions.</summary>
/// <remarks>
/// <see cref="DeferredEntries"/> would drop the successors of the waiting entry, and downloading them again would take a round trip.
/// Only a short chain of entries is kept, and they go on counting as pending. Anything else, and a chain that waits too long, is deferred as usual.
/// </remarks>
internal sealed class EarlyWrites(SyncContext context, PendingEntries pending)
{
    private readonly OrderedDictionary<ContentHash, Waiting> _byFirstEntry = [];

    /// <summary>Keeps an entry that waits for another object, with its successors. Returns false if the caller must defer the entry.</summary>
    public bool TryKeep(ContentHash hash)
    {
        bool isKnown = _byFirstEntry.Remove(hash, out var waiting);
        var deadline = isKnown ? waiting.Deadline : context.Now + Timeout;
        if (context.Now >= deadline || _byFirstEntry.Count >= ChainsMax || ChainFrom(hash) is null) return false;
        _byFirstEntry.Add(hash, new(pending.Find(hash)!, deadline, IsOffered: false));
        context.ScheduleTimer(Timer, deadline);
        return true;
    }

    /// <summary>Returns the kept entries to validate again, because another object has grown.</summary>
    public List<(PeerId From, List<Entry> Entries)> TakeOffers()
    {
        List<(PeerId, List<Entry>)> offers = [];
        foreach (var (hash, waiting) in _byFirstEntry.ToList())
        {
            if (waiting.IsOffered || pending.Find(hash) is not { PayloadFrom: { } from }) continue;
            // The chain may have grown beyond the limit. The entry is then deferred at its deadline.
            if (ChainFrom(hash) is not { } chain) continue;
            _byFirstEntry[hash] = waiting with { IsOffered = true };
            offers.Add((from, chain));
        }
        return offers;
    }

    /// <summary>Removes the entries that have waited too long, and returns those that the caller must defer.</summary>
    public List<ContentHash> TakeExpired()
    {
        List<ContentHash> expired = [];
        foreach (var (hash, waiting) in _byFirstEntry.ToList())
        {
            if (context.Now < waiting.Deadline) context.ScheduleTimer(Timer, waiting.Deadline);
            else if (_byFirstEntry.Remove(hash) && !waiting.IsOffered) expired.AddRange(FirstPendingOf(waiting.First));
        }
        return expired;
    }

    // If the first entry has reached the log in another way, such as an import, its successors still have to be validated again.
    private static IEnumerable<ContentHash> FirstPendingOf(PendingEntry first) =>
        first.IsLive ? [first.Hash] : first.Dependents.Where(successor => successor.IsLive).Select(successor => successor.Hash);

    // Returns an entry of a connected device with its successors, or null if they are not a short chain of complete entries from that device.
    private List<Entry>? ChainFrom(ContentHash hash)
    {
        var next = pending.Find(hash);
        if (next?.PayloadFrom is not { } from || context.Peers.GetValueOrDefault(from) is not { IsDevice: true }) return null;
        List<Entry> chain = [];
        while (chain.Count < EntriesMax && next.State == PendingState.Offered && next.PayloadFrom == from && !IsMerge(next))
        {
            chain.Add(next.CompleteEntry!);
            var successors = next.Dependents.FindAll(successor => successor.IsLive);
            if (successors.Count == 0) return chain;
            if (successors.Count > 1) return null;
            next = successors[0];
        }
        return null;
    }

    // A merge of pending entries could be in two chains. The object would drop its first copy unreported, and with it a successor from another device.
    private bool IsMerge(PendingEntry entry) => entry.Header!.PrevEntryHashes.Count(previous => !context.Replica.Contains(previous)) > 1;

    private readonly record struct Waiting(PendingEntry First, TimeSpan Deadline, bool IsOffered);

    public const int ChainsMax = 64;

    private const int EntriesMax = 16;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly SyncTimer Timer = new(SyncTimerKind.Fetch);
}
