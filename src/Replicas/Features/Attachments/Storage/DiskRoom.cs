using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Disk space policy: decides whether automatic downloads fit, and which attachments are evicted. It never evicts the only copy.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="turns">The manager's serial queue.</param>
/// <param name="records">The stored attachment records.</param>
/// <param name="wants">Knows which attachments are being read.</param>
/// <param name="names">Knows which objects refer to an attachment.</param>
/// <param name="offering">Asks peers whether they have a copy.</param>
/// <param name="gone">Called after attachments were evicted.</param>
internal sealed class DiskRoom(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants, NamingObjects names, Offering offering, Action gone)
{
    // Attachments evicted since the last daily scan. Downloading them again would only evict others.
    private readonly HashSet<ContentHash> _gaveWay = [];
    private TimeSpan? _pausedUntil;
    private Task _making = Task.CompletedTask;

    /// <summary>Returns a predicate that tells whether an automatic download fits on the disk, in addition to the given bytes of running downloads.</summary>
    public Func<Wanted, bool> ForRule(long coming)
    {
        if (turns.Now < _pausedUntil) return _ => false;
        var free = new Lazy<long?>(setup.FreeBytes, LazyThreadSafetyMode.None);
        return want => !_gaveWay.Contains(want.Id) && !(free.Value - coming - want.Size < setup.Settings.FreeMin);
    }

    /// <summary>
    /// Pauses automatic downloads and evicts attachments after the store has refused a write. In a browser, that is the only sign of a full disk.
    /// </summary>
    public void Refused()
    {
        if (turns.Now < _pausedUntil) return;
        _pausedUntil = turns.Now + TryAgainAfter;
        turns.Start(InOrderAsync(() => AfterRefusal));
    }

    /// <summary>Does the daily check: allows evicted attachments to be downloaded again, and evicts attachments if space is low.</summary>
    public Task LookAsync()
    {
        _gaveWay.Clear();
        return MakeAsync(0);
    }

    /// <summary>
    /// Evicts attachments until the given bytes fit with half of the reserve left.
    /// Downloads stop at the full reserve, so downloads and evictions do not alternate.
    /// </summary>
    public Task MakeAsync(long bytes) => InOrderAsync(() => setup.Settings.FreeMin / 2 + bytes - setup.FreeBytes() ?? 0);

    private Task InOrderAsync(Func<long> lacking) => lacking() <= 0 ? Task.CompletedTask : _making = GiveWayAsync(_making, lacking);

    private async Task GiveWayAsync(Task before, Func<long> lacking)
    {
        await turns.Back(Task.WhenAny(before));
        long left = lacking(), lacked = left;
        var peers = (await turns.Back(setup.Peers.PeersAsync(null, turns.Ended))).Where(IsAbove).ToList();
        if (peers.Count > 0) await turns.Back(names.TryLookAtOwnAsync());
        foreach (var record in records.All().Where(record => record is { IsWhole: true, Here: > 0 }).OrderBy(record => record.Used))
        {
            if (left <= 0 || peers.Count == 0) break;
            if (setup.IsHosted(record.Id) || !await turns.Back(IsKeptAsync(record, peers)) || wants.IsOpen(record.Id)) continue;
            await turns.Back(setup.DropAsync(record.Id));
            _gaveWay.Add(record.Id);
            records.Forget(record.Id);
            left -= (long)record.Here * Pieces.Bytes;
        }
        if (left < lacked) gone();
    }

    // Returns whether a peer has a copy and will retain it. A peer retains a file while one of its objects refers to it, so the peer must sync
    // every local object that does. For an unreferenced file only a relay counts, because it retains such a file longer than this device would.
    private async Task<bool> IsKeptAsync(KeptRecord record, List<NearPeer> peers)
    {
        var namers = names.NamersOf(record);
        var keepers = peers.FindAll(peer => record.AnswerOf(peer.Key) is { HasAll: true } && (namers.Count > 0 || peer.IsRelay));
        foreach (var obj in namers.TakeWhile(_ => keepers.Count > 0))
        {
            var takingPart = await turns.Back(setup.Peers.TakingPartAsync(obj, turns.Ended));
            keepers = await turns.Back(names.KeepersAsync(obj, keepers.IntersectBy(takingPart, peer => peer.Key)));
        }
        if (wants.IsOpen(record.Id) || !(await turns.Back(offering.AskAsync(record, keepers))).PeerHasAll) return false;
        await turns.Back(names.TryLookAtOwnAsync());   // The reference may have moved to another object in the meantime.
        return names.NamersOf(record).SetEquals(namers);
    }

    // Files are evicted only in favour of a higher-ranking peer. Without this total order, two full devices could each delete their copy at the same time.
    private bool IsAbove(NearPeer peer) => peer.Rank == setup.Rank ? peer.Key > setup.Identity.KeyId : peer.Rank > setup.Rank;

    /// <summary>How long automatic downloads pause when there is no disk space.</summary>
    public static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    private const long AfterRefusal = 32 << 20;
}
