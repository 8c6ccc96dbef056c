using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>The keeper's notes in a store. None stays in memory: other processes may write them, too.</summary>
internal sealed class KeptRecords(IJournal journal)
{
    private Dictionary<ContentHash, long>? _shares;   // by object; null until one is asked for

    /// <summary>The attachments that the store has, with a note or without.</summary>
    public IReadOnlySet<ContentHash> Stored => QuietObjects.In(journal).Keys.ToHashSet();

    public KeptRecord? Find(ContentHash id) => journal.TryGetSetting(StoreKeys.Attachment + id, out var bytes) ? KeptRecord.Read(id, bytes.Span) : null;

    public IReadOnlyList<KeptRecord> All() =>
    [
        .. journal.Settings(StoreKeys.Attachment)
            .Select(kept => KeptRecord.Read(ContentHash.Parse(kept.Key.AsSpan(StoreKeys.Attachment.Length)), kept.Value.Span)).OfType<KeptRecord>(),
    ];

    public void Put(KeptRecord record) => Write(record.Id, record);

    public void Forget(ContentHash id) => Write(id, null);

    /// <summary>Bytes that were fetched for an object and are still here, also if it names them no more.</summary>
    public long ShareOf(ContentHash obj)
    {
        if (_shares is not null) return _shares.GetValueOrDefault(obj);
        var all = All();
        _shares = [];
        foreach (var record in all) Count(record, 1);
        return ShareOf(obj);
    }

    /// <summary>Other processes may have changed notes.</summary>
    public void ForgetShares() => _shares = null;

    /// <summary>Changes a note, if there is one and it differs then.</summary>
    public void Change(ContentHash id, Func<KeptRecord, KeptRecord> change)
    {
        if (Find(id) is { } old && change(old) is var changed && changed != old) Put(changed);
    }

    /// <summary>A peer's yes on some day.</summary>
    public PeerAnswer Answer(KeyId peer, int day) => new(peer, day, Restarts: RestartsOf(peer));

    /// <summary>How often a peer that this device stays connected to was found restarted. Answers from before the last time are void.</summary>
    public int RestartsOf(KeyId peer) => journal.TryGetSetting(StoreKeys.AttachmentsPeer + peer, out var seen) ? BitConverter.ToInt32(seen.Span) : 0;

    /// <summary>Counts a restart if the peer's instance is new. With a relay the first one counts, too: earlier releases noted none.</summary>
    public void CountRestart(NearPeer peer)
    {
        var (key, instance) = (StoreKeys.AttachmentsPeer + peer.Key, BitConverter.GetBytes(peer.Instance));
        bool isKnown = journal.TryGetSetting(key, out var seen);
        if (isKnown && seen.Span.EndsWith(instance)) return;
        try
        {
            journal.PutSetting(key, (byte[])[.. BitConverter.GetBytes(isKnown || peer.IsRelay ? RestartsOf(peer.Key) + 1 : 0), .. instance]);
        }
        catch (JournalException)   // a full store must go on asking its peers, in order to make room
        {
        }
    }

    /// <summary>The note as the log would have it, not stored yet. Null if the object is not here, or is no attachment.</summary>
    public KeptRecord? AsStored(ContentHash id, KeptRecord? old)
    {
        if (!journal.Contains(id, id) || (old?.Pieces ?? PiecesOf(id)) is not { } pieces) return null;
        var log = journal.ReadLog(id);   // its index would hash every piece
        int entries = log.Start.Count + log.Rest.Count();
        return entries == 0 ? null : (old ?? new(id)) with { Pieces = pieces, Here = entries - 1 };
    }

    /// <summary>Whether an object is here that is no attachment. Anybody can write its id into a reference.</summary>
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
