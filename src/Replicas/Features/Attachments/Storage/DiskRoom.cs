using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Room on the disk: whether more is fetched unasked, and which attachments give way. The only copy never does.</summary>
/// <param name="setup">The surroundings.</param>
/// <param name="turns">The keeper's thread.</param>
/// <param name="records">The notes.</param>
/// <param name="wants">Knows what is being read.</param>
/// <param name="names">Knows which objects name an attachment.</param>
/// <param name="offering">Asks peers.</param>
/// <param name="gone">Called after attachments have given way.</param>
internal sealed class DiskRoom(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants, NamingObjects names, Offering offering, Action gone)
{
    private readonly HashSet<ContentHash> _gaveWay = [];   // since the last daily look: fetched again, they would drive out others
    private TimeSpan? _pausedUntil;
    private Task _making = Task.CompletedTask;

    /// <summary>Tells whether a wanted attachment fits, beside the bytes that are on their way.</summary>
    public Func<Wanted, bool> ForRule(long coming)
    {
        if (turns.Now < _pausedUntil) return _ => false;
        var free = new Lazy<long?>(setup.FreeBytes, LazyThreadSafetyMode.None);
        return want => !_gaveWay.Contains(want.Id) && !(free.Value - coming - want.Size < setup.Settings.FreeMin);
    }

    /// <summary>The store has refused a write. In a browser that is the only sign.</summary>
    public void Refused()
    {
        if (turns.Now < _pausedUntil) return;
        _pausedUntil = turns.Now + TryAgainAfter;
        turns.Start(InOrderAsync(() => AfterRefusal));
    }

    /// <summary>A day has passed.</summary>
    public Task LookAsync()
    {
        _gaveWay.Clear();
        return MakeAsync(0);
    }

    /// <summary>Makes room for some bytes, if less than half of the reserve would be left. The other half keeps fetching and deleting apart.</summary>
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

    // The peer keeps its copy for as long as one of its objects names it, so it has to sync each that does here.
    // A relay keeps an unnamed one for longer than this device would.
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
        await turns.Back(names.TryLookAtOwnAsync());   // it may have been moved meanwhile
        return names.NamersOf(record).SetEquals(namers);
    }

    // Two full devices that dial each other could each delete a copy for the other's sake, at the same moment. This order has no circles.
    private bool IsAbove(NearPeer peer) => peer.Rank == setup.Rank ? peer.Key > setup.Identity.KeyId : peer.Rank > setup.Rank;

    /// <summary>Pause of fetching without room.</summary>
    public static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    private const long AfterRefusal = 32 << 20;
}
