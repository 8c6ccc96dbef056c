using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Access to the attachment records in a store. Records are not cached, because other processes may write them too.</summary>
internal sealed class KeptRecords(IJournal journal)
{
    private Dictionary<ContentHash, long>? _shares;   // Cache of the downloaded bytes of each object. It is null until the first use.

    /// <summary>The ids of all attachments in the store, with or without a record.</summary>
    public IReadOnlySet<ContentHash> Stored => QuietObjects.In(journal).Keys.ToHashSet();

    public KeptRecord? Find(ContentHash id) => journal.TryGetSetting(StoreKeys.Attachment + id, out var bytes) ? KeptRecord.Read(id, bytes.Span) : null;

    public IReadOnlyList<KeptRecord> All() =>
    [
        .. journal.Settings(StoreKeys.Attachment)
            .Select(kept => KeptRecord.Read(ContentHash.Parse(kept.Key.AsSpan(StoreKeys.Attachment.Length)), kept.Value.Span)).OfType<KeptRecord>(),
    ];

    public void Put(KeptRecord record) => Write(record.Id, record);

    public void Forget(ContentHash id) => Write(id, null);

    /// <summary>Returns the bytes that were downloaded for an object and are still stored, including files that the object no longer refers to.</summary>
    public long ShareOf(ContentHash obj)
    {
        if (_shares is not null) return _shares.GetValueOrDefault(obj);
        var all = All();
        _shares = [];
        foreach (var record in all) Count(record, 1);
        return ShareOf(obj);
    }

    /// <summary>Clears the cached bytes of each object, because other processes may have changed records.</summary>
    public void ForgetShares() => _shares = null;

    /// <summary>Updates a record if it exists. Nothing is written if the record stays the same.</summary>
    public void Change(ContentHash id, Func<KeptRecord, KeptRecord> change)
    {
        if (Find(id) is { } old && change(old) is var changed && changed != old) Put(changed);
    }

    /// <summary>Creates a peer's confirmation for the given day, with the peer's current restart count.</summary>
    public PeerAnswer Answer(KeyId peer, int day) => new(peer, day, Restarts: RestartsOf(peer));

    /// <summary>
    /// Returns how often a peer that this device stays connected to was seen to restart. Its answers from before the last restart are invalid.
    /// </summary>
    public int RestartsOf(KeyId peer) => journal.TryGetSetting(StoreKeys.AttachmentsPeer + peer, out var seen) ? BitConverter.ToInt32(seen.Span) : 0;

    /// <summary>
    /// Counts a restart if the peer's instance id is new. For a relay, the first id seen also counts, because earlier releases recorded no ids.
    /// </summary>
    public void CountRestart(NearPeer peer)
    {
        var (key, instance) = (StoreKeys.AttachmentsPeer + peer.Key, BitConverter.GetBytes(peer.Instance));
        bool isKnown = journal.TryGetSetting(key, out var seen);
        if (isKnown && seen.Span.EndsWith(instance)) return;
        try
        {
            journal.PutSetting(key, (byte[])[.. BitConverter.GetBytes(isKnown || peer.IsRelay ? RestartsOf(peer.Key) + 1 : 0), .. instance]);
        }
        catch (JournalException)   // A device with a full store must still be able to ask its peers, in order to free space.
        {
        }
    }

    /// <summary>
    /// Returns an unsaved record whose piece counts match the stored log. Returns null if the object is not stored, or is not an attachment.
    /// </summary>
    public KeptRecord? AsStored(ContentHash id, KeptRecord? old)
    {
        if (!journal.Contains(id, id) || (old?.Pieces ?? PiecesOf(id)) is not { } pieces) return null;
        var log = journal.ReadLog(id);   // Read the log instead of its index, because building the index would hash every piece.
        int entries = log.Start.Count + log.Rest.Count();
        return entries == 0 ? null : (old ?? new(id)) with { Pieces = pieces, Here = entries - 1 };
    }

    /// <summary>Returns whether the id belongs to a stored object that is not an attachment. Anybody can write such an id into a reference.</summary>
    public bool IsOtherObject(ContentHash id) => journal.Contains(id, id) && PiecesOf(id) is null;

    private void Write(ContentHash id, KeptRecord? record)
    {
        var old = _shares is null ? null : Find(id);
        if (record is null) journal.PutSetting(StoreKeys.Attachment + id, null);
        else journal.PutSetting(StoreKeys.Attachment + id, record.ToBytes());
        Count(old, -1);
        Count(record, 1);
    }

    private void Count(KeptRecord? record, int sign)
    {
        if (_shares is null || record is null) return;
        foreach (var obj in record.By) _shares[obj] = _shares.GetValueOrDefault(obj) + sign * record.Fetched;
    }

    private int? PiecesOf(ContentHash id)
    {
        if (QuietObjects.PiecesOf(journal, id) is { } noted) return noted;
        if (!journal.TryReadPayload(id, id, out var create)) return null;
        return LiteralReader.TryRead(create.Span, out var payload, out _) ? AttachmentPayloads.PiecesOf(payload) : null;
    }
}
