namespace Hhs.Hosting;

/// <summary>An entry from a device that awaits its verdict.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Device">The key of the device that sent it, which need not be its author.</param>
/// <param name="Signature">The entry's signature if it is already verified, and otherwise null.</param>
/// <param name="Admit">A wrapper around <see cref="Replica.Admit"/>, or null.</param>
/// <param name="Quota">The account of the device's user, or null if there is no limit.</param>
internal sealed record OfferedEntry(Entry Entry, KeyId Device, SignatureClaim? Signature, Func<Entry, Judgement>? Admit, IQuotaAccount? Quota)
{
    public SignatureClaim? Signature { get; set; } = Signature;

    /// <summary>The bytes that were counted for the quota when the app applied the write, or 0. See <see cref="AdditionRuns"/>.</summary>
    public int PaidBytes { get; set; }

    /// <summary>True if the app has applied the write already, and so is not asked about it.</summary>
    public bool IsApplied => PaidBytes > 0;
}

/// <summary>Queue of offered entries in which devices take turns, so that one device's backlog does not delay the live writes of others.</summary>
/// <remarks>Each device's entries keep their order. The sync state machine bounds their number and size.</remarks>
internal sealed class OfferQueue(DagLog log)
{
    // The devices that have entries, in the order of their turns. Each entry has its number in the order of arrival.
    private readonly OrderedDictionary<KeyId, DeviceQueue> _devices = [];
    private readonly HashSet<ContentHash> _queued = [];
    private long _arrivals;

    public bool IsEmpty => _devices.Count == 0;

    public void Add(OfferedEntry offer)
    {
        if (!_devices.TryGetValue(offer.Device, out var queue)) _devices.Add(offer.Device, queue = new());
        queue.Enqueue((offer, _arrivals++));
        _queued.Add(offer.Entry.Hash);
    }

    /// <summary>Returns the entry whose turn it is, without removing it. Returns null if all entries must wait.</summary>
    /// <param name="isPaused">Returns true for a device whose entries must wait.</param>
    public OfferedEntry? Peek(Predicate<KeyId> isPaused)
    {
        foreach (var (device, queue) in _devices)
        {
            var (offer, number) = queue.Peek();
            if (!isPaused(device) && !MayFollowQueued(offer.Entry, number)) return offer;
        }
        return null;
    }

    /// <summary>Returns the entry at a position of a device's queue, or null if the queue is shorter.</summary>
    public OfferedEntry? At(KeyId device, int position) => _devices[device].At(position);

    public bool Has(KeyId device) => _devices.ContainsKey(device);

    /// <summary>Returns the hashes of a device's entries.</summary>
    public IReadOnlyList<ContentHash> HashesOf(KeyId device) =>
        _devices.TryGetValue(device, out var queue) ? [.. Enumerable.Range(0, queue.Count).Select(position => queue.At(position)!.Entry.Hash)] : [];

    /// <summary>Removes a device's first entry, and passes the turn on.</summary>
    public void RemoveFirst(KeyId device)
    {
        _devices.Remove(device, out var queue);
        _queued.Remove(queue!.Dequeue().Offer.Entry.Hash);
        if (queue.Count > 0) _devices.Add(device, queue);
    }

    /// <summary>Passes the turn on, and keeps the device's entries.</summary>
    public void EndTurn(KeyId device)
    {
        if (_devices.Remove(device, out var queue)) _devices.Add(device, queue);
    }

    /// <summary>Removes all entries of a device, and returns their hashes.</summary>
    public IReadOnlyList<ContentHash> RemoveAll(KeyId device)
    {
        var hashes = HashesOf(device);
        _queued.ExceptWith(hashes);
        _devices.Remove(device);
        return hashes;
    }

    // Entries arrive after their predecessors. So a missing predecessor is either among the earlier arrivals, or was not admitted.
    // The descendants of a refused entry must not wait for other devices, because those can be held.
    private bool MayFollowQueued(Entry entry, long number) =>
        log.MissingOf(entry.Header.PrevEntryHashes) is { Count: > 0 } missing
        && missing.Any(_queued.Contains)
        && _devices.Values.Any(queue => queue.Peek().Number < number);

    // Unlike Queue<T>, it reads any position in constant time.
    private sealed class DeviceQueue
    {
        private readonly Dictionary<long, (OfferedEntry Offer, long Number)> _items = [];
        private long _first;

        public int Count => _items.Count;

        public void Enqueue((OfferedEntry Offer, long Number) item) => _items.Add(_first + Count, item);

        public (OfferedEntry Offer, long Number) Peek() => _items[_first];

        public OfferedEntry? At(int position) => position < Count ? _items[_first + position].Offer : null;

        public (OfferedEntry Offer, long Number) Dequeue()
        {
            _items.Remove(_first++, out var item);
            return item;
        }
    }
}
