using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Access to the attachment records in a store. Records are not cached, because other processes may write them too.</summary>
internal sealed class AttachmentRecords(IJournal journal)
{
    // For each object, the total bytes of attachments downloaded for it. This cache is null until its first use.
    private Dictionary<ContentHash, long>? _bytesByObject;

    /// <summary>The ids of all attachments in the store, including those without an <c>AttachmentRecord</c>.</summary>
    public IReadOnlySet<ContentHash> StoredIds => AttachmentIndex.All(journal).Keys.ToHashSet();

    public AttachmentRecord? Find(ContentHash id) =>
        journal.TryGetSetting(StoreKeys.Attachment + id, out var bytes) ? AttachmentRecord.Read(id, bytes.Span) : null;

    public IReadOnlyList<AttachmentRecord> All() =>
    [
        .. journal.Settings(StoreKeys.Attachment)
            .Select(setting =>
                AttachmentRecord.Read(ContentHash.Parse(setting.Key.AsSpan(StoreKeys.Attachment.Length)), setting.Value.Span)).OfType<AttachmentRecord>(),
    ];

    public void Put(AttachmentRecord record) => Write(record.Id, record);

    public void Remove(ContentHash id) => Write(id, null);

    /// <summary>Returns the bytes that were downloaded for an object and are still stored, including files that the object no longer refers to.</summary>
    public long FetchedBytesOf(ContentHash obj)
    {
        if (_bytesByObject is not null) return _bytesByObject.GetValueOrDefault(obj);
        var all = All();
        _bytesByObject = [];
        foreach (var record in all) AddToTotals(record, 1);
        return FetchedBytesOf(obj);
    }

    /// <summary>
    /// Discards the cached totals of downloaded bytes per object, because other processes may have changed the records that they were computed from.
    /// </summary>
    public void ClearCache() => _bytesByObject = null;

    /// <summary>Updates a record if it exists. Nothing is written if the record stays the same.</summary>
    public void Change(ContentHash id, Func<AttachmentRecord, AttachmentRecord> change)
    {
        if (Find(id) is { } old && change(old) is var changed && changed != old) Put(changed);
    }

    /// <summary>
    /// Creates the answer "this peer has the whole attachment", dated <paramref name="day"/>.
    /// A peer may lose files in a restart, so the answer also records how often the peer has restarted so far.
    /// </summary>
    public PeerAnswer ConfirmationBy(KeyId peer, int day) => new(peer, day, Restarts: RestartsOf(peer));

    /// <summary>
    /// Returns how many restarts of a permanently connected peer this device has noticed.
    /// A peer may lose files in a restart, so its earlier answers about them are invalid.
    /// </summary>
    public int RestartsOf(KeyId peer) => journal.TryGetSetting(StoreKeys.AttachmentsPeer + peer, out var stored) ? BitConverter.ToInt32(stored.Span) : 0;

    /// <summary>
    /// Detects whether the peer has restarted, and if so increments its restart count. A restart shows as a new instance id.
    /// A relay without a stored id counts as restarted too, because earlier releases stored its answers without the id.
    /// </summary>
    public void CountRestart(NearPeer peer)
    {
        var (key, instance) = (StoreKeys.AttachmentsPeer + peer.Key, BitConverter.GetBytes(peer.Instance));
        bool isKnown = journal.TryGetSetting(key, out var stored);
        if (isKnown && stored.Span.EndsWith(instance)) return;
        try
        {
            journal.PutSetting(key, (byte[])[.. BitConverter.GetBytes(isKnown || peer.IsRelay ? RestartsOf(peer.Key) + 1 : 0), .. instance]);
        }
        // Ignore a failed write. A device with a full store must still be able to ask peers for their copies, because that is how it frees space.
        catch (JournalException)
        {
        }
    }

    /// <summary>
    /// Returns a record for the attachment with the piece counts taken from its stored entries, without saving the record.
    /// Returns null if the object is not stored, or is not an attachment.
    /// </summary>
    public AttachmentRecord? FromLog(ContentHash id, AttachmentRecord? old)
    {
        if (!journal.Contains(id, id) || (old?.Pieces ?? PiecesOf(id)) is not { } pieces) return null;
        var log = journal.ReadLog(id);   // Count the entries with ReadLog instead of ReadIndex, because building the index would hash every piece.
        int entries = log.Start.Count + log.Rest.Count();
        return entries == 0 ? null : (old ?? new(id)) with { Pieces = pieces, StoredPieces = entries - 1 };
    }

    /// <summary>
    /// Returns whether the id belongs to a stored object that is not an attachment. This can happen because a forged attachment reference can contain any id.
    /// </summary>
    public bool IsOtherObject(ContentHash id) => journal.Contains(id, id) && PiecesOf(id) is null;

    private void Write(ContentHash id, AttachmentRecord? record)
    {
        var old = _bytesByObject is null ? null : Find(id);
        if (record is null) journal.PutSetting(StoreKeys.Attachment + id, null);
        else journal.PutSetting(StoreKeys.Attachment + id, record.ToBytes());
        AddToTotals(old, -1);
        AddToTotals(record, 1);
    }

    private void AddToTotals(AttachmentRecord? record, int sign)
    {
        if (_bytesByObject is null || record is null) return;
        foreach (var obj in record.Referrers) _bytesByObject[obj] = _bytesByObject.GetValueOrDefault(obj) + sign * record.FetchedBytes;
    }

    private int? PiecesOf(ContentHash id)
    {
        if (AttachmentIndex.PiecesOf(journal, id) is { } indexed) return indexed;
        if (!journal.TryReadPayload(id, id, out var create)) return null;
        return LiteralReader.TryRead(create.Span, out var payload, out _) ? AttachmentPayloads.PieceCountOf(payload) : null;
    }
}
