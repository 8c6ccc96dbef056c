using Hhs.Actors.Journal;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>Download queue: the attachments that are missing on this device, and the order in which they are fetched.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="records">The attachment records, which tell how many bytes were downloaded for each object.</param>
/// <param name="changed">Called when another download may be due.</param>
internal sealed class Wants(KeeperSetup setup, KeptRecords records, Action changed)
{
    private readonly Dictionary<ContentHash, Wanted> _wants = [];
    private readonly Dictionary<ContentHash, int> _readers = [];
    private long? _queueMoved;   // Timestamp of the last piece of an open attachment that arrived while other readers may have been queued behind it.

    public IReadOnlyCollection<Wanted> All => _wants.Values;

    public Wanted? Find(ContentHash id) => _wants.GetValueOrDefault(id);

    public bool IsOpen(ContentHash id) => _readers.ContainsKey(id);

    /// <summary>Registers an object's reference to an attachment that is incomplete on this device.</summary>
    public void Name(NamingObject by, ContentHash id, long size, WantBatch batch)
    {
        if (size == 0) return;   // An empty file needs no download.
        var want = Get(id, batch);
        if (size <= setup.Settings.FetchMax) want.SmallSize = Math.Max(want.SmallSize ?? 0, size);
        if (!want.By.Contains(by))
        {
            want.By.Add(by);
            want.HasNewPeer = true;
        }
        changed();
    }

    public void Unname(NamingObject by, ContentHash id)
    {
        if (Find(id) is not { } want) return;
        want.By.Remove(by);
        if (want.By.Count == 0) want.SmallSize = want.AskedSize = null;
        Review(want);
    }

    /// <summary>Registers a reader of an attachment.</summary>
    public void Open(ContentHash id) => _readers[id] = _readers.GetValueOrDefault(id) + 1;

    /// <summary>Gives top priority to an incomplete attachment that a reader has opened, and ends its back-off.</summary>
    public Wanted Hurry(ContentHash id, long size)
    {
        var want = Get(id, new());
        if (!want.IsOpen && want.Running is null) want.Asked.Clear();
        if (!want.IsOpen) (want.RestsUntil, want.Rounds, want.Misses) = (null, 0, 0);
        want.OpenSize = Math.Max(want.OpenSize ?? 0, size);
        changed();
        return want;
    }

    /// <summary>
    /// Registers a peer's request for an attachment. Returns the download if this request starts the download of a large file, or else null.
    /// </summary>
    /// <remarks>
    /// Offers, reminders and downloads begin with the same message, so only a quickly repeated request shows that the peer has found the file nowhere.
    /// If part of the file is stored locally, one request is enough, because the peer then waits for the rest and does not ask again.
    /// </remarks>
    public Wanted? Sought(ContentHash id, long peer)
    {
        if (Find(id) is not { SmallSize: null, By.Count: > 0 } want || want.Askers.Contains(peer)) return null;
        bool isAgain = want.Questions.Any(last => last.Peer == peer && setup.Time.GetElapsedTime(last.Timestamp) < AgainWithin);
        want.Questions = [.. want.Questions.TakeLast(AskersMax), (peer, setup.Time.GetTimestamp())];
        if (!isAgain && records.Find(id) is null) return null;
        (want.Askers, want.HasNewPeer) = ([.. want.Askers.TakeLast(AskersMax), peer], true);
        changed();
        if (want.AskedSize is not null) return null;
        (want.AskedSize, want.RestsUntil, want.Rounds) = (want.By.Max(obj => obj.Named.GetValueOrDefault(id)), null, 0);
        want.Asked.Clear();
        return want;
    }

    /// <summary>Returns the first 64 bits of a peer's key id. Events between cluster nodes have only one number to identify the requesting peer.</summary>
    public static long TagOf(KeyId peer) => BitConverter.ToInt64(peer.Hash.ToBytes());

    /// <summary>Checks whether more bytes of a download were stored, and records the progress.</summary>
    public void Look(Wanted want)
    {
        long before = want.Stored;
        try
        {
            want.Stored = setup.Journal.BytesOf(want.Id);
        }
        catch (JournalException)   // The store's database server is unreachable, so no pieces are being stored.
        {
        }
        if (want.Stored <= before) return;
        (want.Unanswered, want.IsStalled) = (null, false);
        if (want.IsOpen && _readers.Count > Fetching.AtOnce) _queueMoved = setup.Time.GetTimestamp();
    }

    /// <summary>
    /// Implements <see cref="IAttachmentKeeper.QueueStillForAsync"/>.
    /// An attachment that all peers have refused for about a minute no longer counts as queued.
    /// </summary>
    public TimeSpan QueueStillFor(ContentHash id)
    {
        foreach (var open in _readers.Keys.Select(Find).OfType<Wanted>()) Look(open);
        return _queueMoved is { } moved && Find(id) is not { Rounds: > QueuedRoundsMax } ? setup.Time.GetElapsedTime(moved) : TimeSpan.MaxValue;
    }

    public void Close(ContentHash id)
    {
        if (Find(id) is { } read) Look(read);
        if (--_readers[id] > 0) return;
        _readers.Remove(id);
        if (Find(id) is not { } want) return;
        want.OpenSize = null;
        Review(want);
    }

    /// <summary>Removes a download because the attachment is complete, is being added locally, or is not an attachment.</summary>
    public void Remove(ContentHash id) => _wants.Remove(id);

    /// <summary>Makes every download ask the given peers again, whatever they answered before. Call it when the peers have joined.</summary>
    public void AskAgain(IReadOnlyCollection<KeyId> peers)
    {
        foreach (var want in _wants.Values)
        {
            want.Asked.RemoveAll(peers.Contains);
            want.HasNewPeer = true;
        }
        changed();
    }

    /// <summary>Stops the automatic downloads that exceed a changed size limit. If the limit has risen, the next scan adds the files that now fit.</summary>
    public void TakeFetchMax()
    {
        foreach (var want in _wants.Values.Where(want => want.SmallSize > setup.Settings.FetchMax).ToList())
        {
            want.SmallSize = null;
            Review(want);
        }
    }

    /// <summary>Returns the next download to start, or null. It prefers the highest priority, then the fewest failures, then the smallest file.</summary>
    public Wanted? Next(Func<Wanted, bool> hasRoom)
    {
        Wanted? next = null;
        foreach (var want in _wants.Values)
        {
            if (!want.IsDue || want.Running is not null || (next is not null && RankOf(want).CompareTo(RankOf(next)) >= 0)) continue;
            if (want.IsOpen || (IsWantedByRule(want) && hasRoom(want))) next = want;
        }
        return next;

        static (int, int, int, long) RankOf(Wanted want) => (-want.Urgency, want.Batch.Misses, want.Misses, want.Size);
    }

    /// <summary>
    /// Returns whether the file is small or requested by a peer, and fits the quota of an object that refers to it. Only downloaded bytes use up a quota.
    /// </summary>
    public bool IsWantedByRule(Wanted want)
    {
        // Large files may use only four fifths of the quota, so that videos leave space for photos.
        long share = want.SmallSize is null ? setup.Settings.ObjectBytesMax / 5 * 4 : setup.Settings.ObjectBytesMax;
        return (want.SmallSize ?? want.AskedSize) is { } size && want.By.Exists(obj => records.ShareOf(obj.Id) + size <= share);
    }

    private Wanted Get(ContentHash id, WantBatch batch) => _wants.TryGetValue(id, out var want) ? want : _wants[id] = new(id, batch);

    private void Review(Wanted want)
    {
        if (want.Size == 0) want.Running?.Cancel();
        if (want is { IsOpen: false, By.Count: 0 }) _wants.Remove(want.Id);
    }

    private const int AskersMax = 16;
    private const int QueuedRoundsMax = 12;
    // A waiting reader repeats its request within 35 seconds. Other downloads soon back off to 60 seconds or more.
    private static readonly TimeSpan AgainWithin = TimeSpan.FromSeconds(45);
}
