using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Attachments;

/// <summary>Room on the disk: whether more is fetched unasked, and which attachments give way. The only copy never does.</summary>
/// <param name="setup">The surroundings.</param>
/// <param name="turns">The keeper's thread.</param>
/// <param name="records">The notes.</param>
/// <param name="wants">Knows what is being read.</param>
/// <param name="gone">Called after attachments have given way.</param>
internal sealed class DiskRoom(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants, Action gone)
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
        var peers = (await turns.Back(setup.Peers.RanksAsync(turns.Ended))).Where(IsAbove).Select(peer => peer.Key).ToList();
        foreach (var record in records.All().Where(record => record is { IsWhole: true, Here: > 0 }).OrderBy(record => record.Used))
        {
            if (left <= 0 || peers.Count == 0) break;
            if (setup.IsHosted(record.Id) || !await turns.Back(IsAtAsync(record, peers)) || wants.IsOpen(record.Id)) continue;
            await turns.Back(setup.DropAsync(record.Id));
            _gaveWay.Add(record.Id);
            records.Forget(record.Id);
            left -= (long)record.Here * Pieces.Bytes;
        }
        if (left < lacked) gone();
    }

    // An earlier answer is not enough: the peer shows it now. One that has no object that names the file is about to delete it.
    private async Task<bool> IsAtAsync(KeptRecord record, List<KeyId> peers)
    {
        var takingPart = new List<KeyId>();
        foreach (var obj in record.By) takingPart.AddRange(await turns.Back(setup.Peers.TakingPartAsync(obj, turns.Ended)));
        foreach (var peer in peers.Intersect(takingPart).Where(peer => record.AnswerOf(peer) is { HasAll: true } && !wants.IsOpen(record.Id)).ToList())
        {
            var transfer = await turns.Back(setup.Peers.OfferAsync(record.Id, peer, turns.Ended));
            if (transfer.PeerHasAll) return true;
            if (transfer.Outcome == TransferOutcome.Silent) peers.Remove(peer);
            else records.Change(record.Id, old => old.With(new(peer, setup.Today, Noes: 1)));
        }
        return false;
    }

    // Two full devices that dial each other could each delete a copy for the other's sake, at the same moment. This order has no circles.
    private bool IsAbove((CopyRank Rank, KeyId Key) peer) => peer.Rank == setup.Rank ? peer.Key > setup.Identity.KeyId : peer.Rank > setup.Rank;

    /// <summary>Pause of fetching without room.</summary>
    public static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);

    private const long AfterRefusal = 32 << 20;
}
