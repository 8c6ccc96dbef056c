using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

// Attachments. Their pieces lie in a second file, and never in memory. A piece is written into a free slot first, and counts once a record names the slot.
// A slot is free again after the record that ends its use. So a crash at any write leaves no record with a wrong slot.
internal sealed partial class FileJournal
{
    private readonly PieceSlots? _slots;
    private readonly Dictionary<ContentHash, PieceChain> _chains = [];

    /// <summary>A damaged piece was found. The attachment now ends before it, and has to be read again.</summary>
    /// <remarks>Raised under the store's lock, so a handler must only queue its work.</remarks>
    public event Action<ContentHash>? CutOff;

    /// <inheritdoc/>
    public StoredLog ReadLog(ContentHash objectId) => new(LogStart.Empty, ReadIndex(objectId));

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        using var locked = _lock.EnterScope();
        if (_memory.TryReadPayload(objectId, entry, out payload)) return true;
        return _chains.TryGetValue(objectId, out var chain) && TryRead(chain, (int)number - 1, out payload);
    }

    private bool IsAttachment(ObjectBatch batch) =>
        _slots is not null && (_chains.ContainsKey(batch.ObjectId)
            || (batch.Entries is [var first, ..] && PieceChain.IsCreate(batch.ObjectId, first) && !_memory.Contains(batch.ObjectId, batch.ObjectId)));

    // Writes the pieces that are new. Their slots are held, and no record names them yet.
    private PieceRun WritePieces(ContentHash id, IEnumerable<JournalEntry> entries)
    {
        var chain = _chains.GetValueOrDefault(id);
        var (create, last) = (chain is null ? entries.First() : null, chain?.Last ?? id);
        var (boxes, taken) = (new List<byte[]>(), new HashSet<ContentHash> { id });
        foreach (var entry in entries)
        {
            if (entry.Header.PrevEntryHashes is not [var before] || before != last)
            {
                if (taken.Contains(entry.Entry) || chain?.NumberOf(entry.Entry) >= 0) continue;
                throw JournalException.MissingPredecessor(id, entry.Entry, entry.Header.PrevEntryHashes.FirstOrDefault());
            }
            if (!entry.Tags.IsEmpty || !AttachmentPayloads.TryReadPiece(entry.Payload, out byte[]? box))
                throw new UnreachableException($"entry {entry.Entry.Short} of attachment {id.Short} is no piece");
            boxes.Add(box);
            taken.Add(last = entry.Entry);
        }
        Slot[] slots = [];
        Guard(() => slots = _slots!.Write(boxes));
        return new(id, create, chain?.Slots.Count ?? 0, slots, last);
    }

    private void Take(PieceRun run)
    {
        if (run.Create is { } create)
        {
            if (!_chains.ContainsKey(run.Id)) _memory.Drop(run.Id);   // what an earlier release has fetched of it
            _memory.Append([new(run.Id, [create])]);
            _memory.TryReadPayload(run.Id, run.Id, out var payload);
            _chains[run.Id] = new(create with { Payload = payload, Tags = create.Tags.ToArray() });   // keeps no caller's buffer, nor the file's text
        }
        if (!_chains.TryGetValue(run.Id, out var chain) || run.First > chain.Slots.Count) return;   // the record before it is damaged
        chain.Slots.RemoveRange(run.First, chain.Slots.Count - run.First);
        chain.Slots.AddRange(run.Slots);
        chain.Last = run.Last;
        if (!_missing.IsEmpty && chain.IsWhole) _missing.Remove(run.Id);
    }

    // After the records are read. The file of pieces can be shorter than they say, if somebody has deleted it.
    private void HoldSlots()
    {
        if (_slots is null) return;
        var isThere = _slots.Within();
        foreach (var chain in _chains.Values) chain.Slots.ForEach(_slots.Hold);
        foreach (var chain in _chains.Values) if (chain.Slots.FindIndex(slot => !isThere(slot)) is >= 0 and var missing) Cut(chain, missing);
        _slots.Free([]);   // what a crash has left at the end
        foreach (var chain in _chains.Values.Where(chain => chain.IsWhole != HasCopiedPlaces(chain.Id))) CopyPlaces(chain);
    }

    // The hash is checked each time: a peer would charge us for a damaged piece.
    private bool TryRead(PieceChain chain, int number, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (number < 0 || number >= chain.Slots.Count) return false;
        byte[] box;
        try
        {
            box = _slots!.Read(chain.Slots[number]) ?? [];
        }
        catch (IOException failure)
        {
            throw new JournalException(JournalFault.InputOutput, failure.Message, failure);
        }
        payload = PieceJson.Of(box);
        if (CanonicalJson.Hash(AttachmentPayloads.Piece(box)) == chain.HashOf(number)) return true;
        throw new JournalException(JournalFault.DamagedRecord, Cut(chain, number).Reason);
    }

    private QuarantinedRecord Cut(PieceChain chain, int count)
    {
        var (run, lost) = (chain.CutTo(count), chain.Slots[count..]);
        IfThereIsRoom(() => Write(RecordOf(run)));   // otherwise the damage is found again after the next start
        Take(run);
        _slots!.Free(lost);
        CopyPlaces(chain);
        var damage = new QuarantinedRecord(chain.Id, null, $"piece {count} of attachment {chain.Id.Short} is damaged: it comes again from a peer that has it");
        _cutAttachments.RemoveAll(earlier => earlier.ObjectId == chain.Id);
        _cutAttachments.Add(damage);
        CutOff?.Invoke(chain.Id);
        return damage;
    }

    private static StoredChange.Entries RecordOf(PieceRun run) => new([]) { Runs = [run] };

    private static void IfThereIsRoom(Action write)
    {
        try
        {
            write();
        }
        catch (JournalException)
        {
            // The next start tries again.
        }
    }

    private JournalVerification VerifyPieces(JournalVerification others)
    {
        var (entries, bytes, damaged) = (others.Entries, others.PayloadBytes, new List<QuarantinedRecord>());
        foreach (var chain in _chains.Values)
        {
            try
            {
                for (int number = 0; TryRead(chain, number, out var payload); number++) (entries, bytes) = (entries + 1, bytes + payload.Length);
            }
            catch (JournalException failure) when (failure.Fault == JournalFault.DamagedRecord)
            {
                damaged.Add(_cutAttachments[^1]);
            }
        }
        return new(entries, bytes, damaged);
    }
}
