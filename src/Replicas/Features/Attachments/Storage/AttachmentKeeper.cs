using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>Keeper of a device's attachments: fetches those that its objects name, offers those that it has, and deletes the rest in time.</summary>
/// <remarks>
/// Any thread may call it. It sleeps, without a timer, until the store has an attachment or a reference. In a short command it is never begun,
/// and only does what it is asked. Source: docs/attachments-storage.md.
/// </remarks>
internal sealed partial class AttachmentKeeper : IAttachmentKeeper
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly KeptRecords _records;
    private readonly Wants _wants;
    private readonly NamingObjects _names;
    private readonly StoreSearch _search;
    private readonly DiskRoom _room;
    private readonly Fetching _fetching;
    private readonly Offering _offering;
    private readonly Cleaning _cleaning;
    private readonly Alarm _daily, _news, _joins;
    private readonly HashSet<ContentHash> _noticed = [];   // these two under their own locks
    private readonly HashSet<KeyId> _joined = [];
    private Task _lookingAtNews = Task.CompletedTask, _looking = Task.CompletedTask;
    private TimeSpan _newsFrom;
    private int _failedLooks;
    private volatile bool _isBegun, _isAwake;

    public AttachmentKeeper(KeeperSetup setup)
    {
        (_setup, _turns, _records) = (setup, new(setup), new(setup.Journal));
        _wants = new(setup, _records, FetchSoon);
        _names = new(setup, _turns, _records, _wants) { Named = Offer };
        _search = new(setup, _turns, _records);
        _offering = new(setup, _turns, _records, _names);
        _room = new(setup, _turns, _records, _wants, _names, _offering, LookAgain);
        _fetching = new(setup, _turns, _records, _wants, _room, Offer);
        _cleaning = new(setup, _turns, _records, _names, _wants, _search) { CatchUpAsync = LookAtNewsAsync };
        _daily = new(_turns, () => _turns.Start(_looking = LookAsync(_looking)));
        _news = new(_turns, () => _turns.Start(LookAtNewsAsync()));
        _joins = new(_turns, OnJoined);
        setup.Peers.PeerJoined += Joined;
    }

    /// <summary>Begins to work by itself.</summary>
    public void Begin()
    {
        _isBegun = true;
        if (!_setup.IsStepped) _turns.Post(BeginByStore);
        else if (HasAny) _turns.Post(Wake);
    }

    /// <summary>Ends. The next start finds what is left.</summary>
    public void End() => _turns.End();

    /// <summary>An object has stored entries that may have a reference.</summary>
    public void Notice(ContentHash id)
    {
        if (TryPassOn(KeeperNews.Noticed, id) || !_isBegun) return;
        lock (_noticed) if (!_noticed.Add(id) || _noticed.Count > 1) return;
        _turns.Post(() => _news.Set(_newsFrom - _turns.Now));
    }

    /// <summary>The store has refused a write.</summary>
    public void Refused()
    {
        if (_isAwake) _turns.Post(_fetching.Refused);
    }

    /// <summary>The store has cut an attachment off before a damaged piece. The rest is fetched again now, and not after the daily look.</summary>
    public void LostPieces() => _turns.Post(LookAgain);

    /// <summary>Changes the largest size that is fetched unasked.</summary>
    public void SetFetchMax(long bytes) => _turns.Post(() =>
    {
        if (bytes == _setup.Settings.FetchMax) return;
        _setup.Settings = _setup.Settings with { FetchMax = bytes };
        _wants.TakeFetchMax();
        if (_isAwake) LookAgain();
    });

    /// <inheritdoc/>
    public Task AddingAsync(ContentHash id) => _turns.RunAsync(async () =>
    {
        _cleaning.Adding[id] = true;
        if (_isBegun) await _turns.AtMost(RoomWithin, _room.MakeAsync(0));
        return Stored(() => _records.Put(new(id) { Used = Seconds }));
    }, CancellationToken.None);

    /// <inheritdoc/>
    public Task AddedAsync(Attachment attachment) => _turns.RunAsync(() => Task.FromResult(Stored(() =>
    {
        var record = (_records.Find(attachment.Id) ?? new(attachment.Id)) with { Pieces = attachment.PieceCount, Here = attachment.PieceCount, Used = Seconds };
        _records.Put(record = record with { Looks = 0 });
        _cleaning.Adding.TryRemove(attachment.Id, out _);
        _cleaning.HasAdded = true;
        if (!TryPassOn(KeeperNews.Added, record.Id)) Added(record);
    })), CancellationToken.None);

    /// <inheritdoc/>
    public Task AbandonAsync(ContentHash id) => _turns.RunAsync(async () =>
    {
        _cleaning.Adding.TryRemove(id, out _);
        Wake();   // if deleting fails, the daily look does it
        await _turns.Back(_cleaning.DeleteAsync(id));
        return true;
    }, CancellationToken.None);

    /// <inheritdoc/>
    public IDisposable Want(Attachment attachment)
    {
        var reading = new Reading(() => _turns.Post(() => _wants.Close(attachment.Id)));
        _turns.Post(() => PassOnWhileOpen(attachment.Id, attachment.Size, reading));
        _turns.Post(() => Open(attachment.Id, attachment.Size));
        return reading;
    }

    private long Seconds => _setup.Time.GetUtcNow().ToUnixTimeSeconds();

    private bool HasAny => _setup.Journal.Settings(StoreKeys.AboutAttachments).Any(setting => setting.Key != StoreKeys.AttachmentSearch);

    private void BeginByStore()
    {
        try
        {
            if (HasAny) Wake();
            if (_search.IsOwed && _setup.Journal.Objects.Count > 0) _turns.After(SearchAfter, () => Search(isAwaited: false));
        }
        catch (JournalException)   // its server is away
        {
            _turns.After(AfterFailure, BeginByStore);
        }
    }

    private static bool Stored(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (JournalException failure)
        {
            throw new HhsException(new(RejectCode.NotStored, $"the store refused: {failure.Message}"));
        }
    }

    private void Open(ContentHash id, long size)
    {
        _wants.Open(id);
        if (size == 0) return;
        Wake();
        var old = _records.Find(id);
        if (old is { Pieces: null }) return;
        var record = _records.AsStored(id, old);
        if (record is not { IsWhole: true })
        {
            var want = _wants.Hurry(id, size);
            want.By.AddRange([.. _names.All.Where(obj => obj.Named.ContainsKey(id)).Except(want.By)]);
            if (want.By.Count == 0 && _isBegun) Search(isAwaited: true);
        }
        if (record is null || (!_isBegun && _setup.PassOn is not null) || (old is null && _setup.IsHosted(id))) return;
        // Each is a write to the disk, and nobody cares for the minute.
        if (record != old || record.Looks > 0 || Math.Abs(Seconds - record.Used) >= UsedSecondsMin) _records.Put(record with { Looks = 0, Used = Seconds });
    }

    private void FetchSoon()
    {
        if (_isBegun) _fetching.Soon();
    }

    private void Added(KeptRecord record)
    {
        Wake();
        Offer(record);
    }

    private void Offer(KeptRecord record) => Offer([record.Id]);

    private void Offer(IReadOnlyList<ContentHash> ids)
    {
        if (_isBegun) _turns.Start(_offering.PlanAsync(() => ids.Select(_records.Find).OfType<KeptRecord>()));
    }

    private void Joined(KeyId peer)
    {
        if (!_isAwake && (_isBegun || _setup.PassOn is null)) return;
        lock (_joined) if (!_joined.Add(peer) || _joined.Count > 1) return;
        _turns.Post(() => _joins.Set(JoinsWithin));
    }

    private void OnJoined()
    {
        var peers = TakeAll(_joined);
        if (peers.All(peer => TryPassOn(KeeperNews.Joined, peer.Hash))) return;
        _wants.AskAgain(peers);
        _offering.PlanAll(_names.All.Sum(obj => obj.Named.Count) * PerItem);
    }

    private static List<T> TakeAll<T>(HashSet<T> set)
    {
        lock (set)
        {
            List<T> all = [.. set];
            set.Clear();
            return all;
        }
    }

    private sealed class Reading(Action close) : IDisposable
    {
        private Action? _close = close;

        public bool IsOver => _close is null;

        public void Dispose() => Interlocked.Exchange(ref _close, null)?.Invoke();
    }

    private const long UsedSecondsMin = 600;
    private static readonly TimeSpan SearchAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan JoinsWithin = TimeSpan.FromMilliseconds(50);   // a peer joins all objects at once
    private static readonly TimeSpan RoomWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PerItem = TimeSpan.FromMicroseconds(50);   // a pause that is ten times the work
}
