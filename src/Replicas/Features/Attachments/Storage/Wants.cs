using Hhs.Actors.Journal;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>The attachments that are missing here, and the order in which they are fetched.</summary>
/// <param name="setup">The surroundings.</param>
/// <param name="records">Know each object's share.</param>
/// <param name="changed">Called when another one may be due.</param>
internal sealed class Wants(KeeperSetup setup, KeptRecords records, Action changed)
{
    private readonly Dictionary<ContentHash, Wanted> _wants = [];
    private readonly Dictionary<ContentHash, int> _readers = [];
    private long? _queueMoved;   // when an opened one last got a piece while others may have had to wait for it

    public IReadOnlyCollection<Wanted> All => _wants.Values;

    public Wanted? Find(ContentHash id) => _wants.GetValueOrDefault(id);

    public bool IsOpen(ContentHash id) => _readers.ContainsKey(id);

    /// <summary>An object names one that is not whole here.</summary>
    public void Name(NamingObject by, ContentHash id, long size, WantBatch batch)
    {
        if (size == 0) return;   // an empty file needs no object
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

    /// <summary>Somebody begins to read one.</summary>
    public void Open(ContentHash id) => _readers[id] = _readers.GetValueOrDefault(id) + 1;

    /// <summary>One that is being read is not whole here: all peers are asked at once.</summary>
    public Wanted Hurry(ContentHash id, long size)
    {
        var want = Get(id, new());
        if (!want.IsOpen && want.Running is null) want.Asked.Clear();
        if (!want.IsOpen) (want.RestsUntil, want.Rounds, want.Misses) = (null, 0, 0);
        want.OpenSize = Math.Max(want.OpenSize ?? 0, size);
        changed();
        return want;
    }

    /// <summary>A peer has asked for one. Answers it if it is a large one, and is fetched for that peer from now on.</summary>
    /// <remarks>
    /// An offer, a reminder and a fetch begin alike. Only a peer that has found the file nowhere asks again so soon.
    /// A peer that has got the beginning here waits for the rest, and does not ask again.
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

    /// <summary>A peer's key in the one number that news between the nodes of a cluster have room for.</summary>
    public static long TagOf(KeyId peer) => BitConverter.ToInt64(peer.Hash.ToBytes());

    /// <summary>Notes whether the store has got more of one.</summary>
    public void Look(Wanted want)
    {
        long before = want.Stored;
        try
        {
            want.Stored = setup.Journal.BytesOf(want.Id);
        }
        catch (JournalException)   // its server is away, so nothing arrives
        {
        }
        if (want.Stored <= before) return;
        (want.Unanswered, want.IsStalled) = (null, false);
        if (want.IsOpen && _readers.Count > Fetching.AtOnce) _queueMoved = setup.Time.GetTimestamp();
    }

    /// <summary>See <see cref="IAttachmentKeeper.QueueStillForAsync"/>. One that all peers have denied for a minute waits in no queue.</summary>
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

    /// <summary>It is whole here, or no attachment.</summary>
    public void Remove(ContentHash id) => _wants.Remove(id);

    /// <summary>A peer has joined: it is asked for each, whatever it said before.</summary>
    public void AskAgain(IReadOnlyCollection<KeyId> peers)
    {
        foreach (var want in _wants.Values)
        {
            want.Asked.RemoveAll(peers.Contains);
            want.HasNewPeer = true;
        }
        changed();
    }

    /// <summary>The largest size that is fetched unasked has fallen, or risen. The next look names each again.</summary>
    public void TakeFetchMax()
    {
        foreach (var want in _wants.Values.Where(want => want.SmallSize > setup.Settings.FetchMax).ToList())
        {
            want.SmallSize = null;
            Review(want);
        }
    }

    /// <summary>The one to ask for next: the most urgent, then one that has not failed, then the smallest.</summary>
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

    /// <summary>Whether it is small or asked for, and an object that names it has not had its share. References to nothing take none of that.</summary>
    public bool IsWantedByRule(Wanted want)
    {
        long share = want.SmallSize is null ? setup.Settings.ObjectBytesMax / 5 * 4 : setup.Settings.ObjectBytesMax;   // films leave room for photos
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
    private static readonly TimeSpan AgainWithin = TimeSpan.FromSeconds(45);   // a reader asks again after at most 35, and others soon only after 60
}
