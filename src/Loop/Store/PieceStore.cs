using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>
/// Stores the pieces of attachments for a <see cref="FileJournal"/>. The pieces are kept in fixed-size slots of a second file, and never in memory.
/// </summary>
/// <remarks>
/// <para>A piece is first written into a free slot. It counts as stored once a record in the journal refers to that slot.
/// A slot is reused only after the journal has recorded the piece's removal.
/// So after a crash, no record points to a slot with the wrong contents.</para>
/// <para>The slot list of each complete attachment is also backed up in a journal setting.
/// If an older release of this library compacts the journal, it drops the records of pieces but keeps the settings.</para>
/// <para>The class is not thread-safe. Once the journal is open, this class is called under the journal's lock.</para>
/// </remarks>
/// <param name="journal">The journal, which writes the records and settings.</param>
/// <param name="logs">The entries of the journal, which include the create entry of each attachment.</param>
/// <param name="missing">The entries that the journal has lost through damage.</param>
/// <param name="slots">The file of pieces; null if pieces are stored like all other entries.</param>
internal sealed class PieceStore(FileJournal journal, ObjectLogs logs, MissingEntries missing, PieceSlots? slots) : IDisposable
{
    private readonly Dictionary<ContentHash, PieceChain> _chains = [];
    private readonly List<QuarantinedRecord> _quarantine = [];

    /// <summary>
    /// Raised with the id of an attachment when a damaged piece and all later pieces were discarded.
    /// If the attachment is open in memory, it must then be reloaded.
    /// </summary>
    /// <remarks>The event is raised under the store's lock, so a handler must only queue its work.</remarks>
    public event Action<ContentHash>? Truncated;

    /// <summary>The stored attachments, by id.</summary>
    public IReadOnlyDictionary<ContentHash, PieceChain> Chains => _chains;

    /// <summary>The damage reports: one for each attachment whose pieces were discarded from a damaged piece onwards.</summary>
    public IReadOnlyList<QuarantinedRecord> Quarantine => _quarantine;

    public void ClearQuarantine() => _quarantine.Clear();

    /// <summary>Returns whether a batch creates or continues an attachment whose pieces belong in the file of pieces.</summary>
    public bool IsAttachment(ObjectBatch batch) =>
        slots is not null && (_chains.ContainsKey(batch.ObjectId)
            || (batch.Entries is [var first, ..] && PieceChain.IsCreate(batch.ObjectId, first) && !logs.Contains(batch.ObjectId, batch.ObjectId)));

    /// <summary>
    /// Writes the new pieces of an attachment into free slots of the file of pieces.
    /// The pieces count as stored only after the caller has written the returned change to the journal.
    /// </summary>
    public PieceRun WritePieces(ContentHash id, IEnumerable<JournalEntry> entries)
    {
        var chain = _chains.GetValueOrDefault(id);
        var (create, last) = (chain is null ? entries.First() : null, chain?.Last ?? id);
        var (pieces, seen) = (new List<byte[]>(), new HashSet<ContentHash> { id });
        foreach (var entry in entries)
        {
            if (entry.Header.PrevEntryHashes is not [var previous] || previous != last)
            {
                if (seen.Contains(entry.Entry) || chain?.IndexOf(entry.Entry) >= 0) continue;
                throw JournalException.MissingPredecessor(id, entry.Entry, entry.Header.PrevEntryHashes.FirstOrDefault());
            }
            if (!entry.Tags.IsEmpty || !AttachmentPayloads.TryReadPiece(entry.Payload, out byte[]? piece))
                throw new UnreachableException($"entry {entry.Entry.Short} of attachment {id.Short} is not a piece");
            pieces.Add(piece);
            seen.Add(last = entry.Entry);
        }
        Slot[] written = [];
        FileJournal.TranslateIoErrors(() => written = slots!.Write(pieces));
        return new(id, create, chain?.Slots.Count ?? 0, written, last);
    }

    /// <summary>Frees the disk slots of newly written pieces, after the journal has failed to write the record that refers to them.</summary>
    public void Abandon(IEnumerable<PieceRun> runs) => slots!.Free(runs.SelectMany(run => run.Slots));

    /// <summary>Applies a change of an attachment to the state in memory.</summary>
    public void Apply(PieceRun run)
    {
        if (run.Create is { } create)
        {
            // Discard any pieces that an earlier release stored as ordinary entries.
            if (!_chains.ContainsKey(run.Id) && logs.BytesOf(run.Id) > 0) logs.Drop(run.Id);
            logs.Append(new(run.Id, [create]));
            logs.TryReadPayload(run.Id, run.Id, 0, out var payload);
            // Store copies of the payload and tags, so that the PieceChain keeps no reference to the caller's buffer or to the array with
            // the whole loaded file.
            _chains[run.Id] = new(create with { Payload = payload, Tags = create.Tags.ToArray() });
        }
        // Skip the change if the attachment or its preceding pieces are unknown. That happens when an earlier journal record of the attachment was damaged.
        if (!_chains.TryGetValue(run.Id, out var chain) || run.First > chain.Slots.Count) return;
        chain.Slots.RemoveRange(run.First, chain.Slots.Count - run.First);
        chain.Slots.AddRange(run.Slots);
        chain.Last = run.Last;
        if (!missing.IsEmpty && chain.IsComplete) missing.Remove(run.Id);
    }

    /// <summary>
    /// Applies the attachment changes of one journal record during startup, while the journal file is being read.
    /// The changes are ignored if the store has no separate file for pieces.
    /// </summary>
    public void Replay(IReadOnlyList<PieceRun> runs)
    {
        if (slots is not null) foreach (var run in runs) Apply(run);
    }

    /// <summary>Overwrites the remains of deleted pieces.</summary>
    public void EraseUnusedBytes() => slots?.EraseAllExcept(_chains.Values.SelectMany(chain => chain.Slots));

    /// <summary>Removes an attachment and frees its slots.</summary>
    public void Drop(ContentHash id)
    {
        if (_chains.Remove(id, out var chain)) slots!.Free(chain.Slots);
    }

    /// <summary>
    /// Removes an attachment during startup, while the journal file is being read.
    /// Unlike <c>Drop</c>, it frees no disk slots, because slots are reserved only after the whole file has been read.
    /// </summary>
    public void ReplayDrop(ContentHash id) => _chains.Remove(id);

    /// <summary>Marks the disk slots of all stored attachments as in use. Call it after the journal file has been read completely.</summary>
    /// <remarks>If the file of pieces is too short, for example because it was deleted, each attachment is cut off at its first missing piece.</remarks>
    public void ReserveSlots()
    {
        if (slots is null) return;
        var isInFile = slots.CreateBoundsCheck();
        foreach (var chain in _chains.Values) chain.Slots.ForEach(slots.Reserve);
        foreach (var chain in _chains.Values) if (chain.Slots.FindIndex(slot => !isInFile(slot)) is >= 0 and var absent) Truncate(chain, absent);
        slots.Free([]);   // Freeing an empty list only shrinks the file. This removes unused slots that a crash has left at its end.
        foreach (var chain in _chains.Values.Where(chain => chain.IsComplete != HasSlotBackup(chain.Id))) BackUpSlots(chain);
    }

    /// <summary>Reads the payload of a piece; returns false if the attachment has no stored piece with that number.</summary>
    /// <remarks>Every read checks the hash, because a remote peer that received a damaged piece would penalize this device.</remarks>
    /// <exception cref="JournalException">
    /// The piece cannot be read, or it is damaged. A damaged piece is discarded together with all later pieces.
    /// </exception>
    public bool TryRead(PieceChain chain, int number, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (number < 0 || number >= chain.Slots.Count) return false;
        byte[] piece;
        try
        {
            piece = slots!.Read(chain.Slots[number]) ?? [];
        }
        catch (IOException failure)
        {
            throw new JournalException(JournalFault.InputOutput, failure.Message, failure);
        }
        payload = PieceJson.Of(piece);
        if (CanonicalJson.Hash(AttachmentPayloads.Piece(piece)) == chain.HashOf(number)) return true;
        throw new JournalException(JournalFault.DamagedRecord, Truncate(chain, number).Reason);
    }

    /// <summary>
    /// Verifies all attachment pieces. <paramref name="others"/> holds the count and size of the ordinary entries.
    /// The returned totals include both those entries and the pieces.
    /// </summary>
    public JournalVerification VerifyPieces(JournalVerification others)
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
                damaged.Add(_quarantine[^1]);
            }
        }
        return new(entries, bytes, damaged);
    }

    /// <summary>
    /// Saves a backup of a complete attachment's piece locations in a journal setting. For an incomplete attachment, it deletes that backup instead.
    /// </summary>
    public void BackUpSlots(PieceChain chain) => IgnoreStoreErrors(() =>
    {
        if (chain.IsComplete)
            journal.PutSetting(SlotBackupPrefix + chain.Id, RecordOf(chain.AsRun).ToRecord(journal.Format).AsMemory(RecordFraming.HeaderBytes));
        else DeleteSlotBackup(chain.Id);
    });

    /// <summary>Deletes the journal setting that holds the backup of an attachment's piece locations, if there is one.</summary>
    public void DeleteSlotBackup(ContentHash id)
    {
        if (HasSlotBackup(id)) journal.PutSetting(SlotBackupPrefix + id, null);
    }

    /// <summary>Restores attachments whose journal records are gone, from the backups of their piece locations in the journal's settings.</summary>
    /// <remarks>An outdated backup does no harm, because the hash of each piece is checked when the piece is read.</remarks>
    public void RestoreSlotBackups()
    {
        if (slots is null) return;
        foreach (var (_, copy) in journal.Settings(SlotBackupPrefix))
        {
            if (StoredChange.Read(copy) is not StoredChange.Entries { Runs: [var run] } || _chains.ContainsKey(run.Id)) continue;
            // Write the restored attachment to the journal again, because later changes to the attachment can be replayed only on top of this record.
            IgnoreStoreErrors(() => journal.Write(RecordOf(run)));
            Apply(run);
        }
    }

    /// <summary>Returns the record that stores a change of an attachment.</summary>
    public static StoredChange.Entries RecordOf(PieceRun run) => new([]) { Runs = [run] };

    public void Dispose() => slots?.Dispose();

    private bool HasSlotBackup(ContentHash id) => journal.TryGetSetting(SlotBackupPrefix + id, out _);

    private QuarantinedRecord Truncate(PieceChain chain, int count)
    {
        var (run, lost) = (chain.TruncateTo(count), chain.Slots[count..]);
        IgnoreStoreErrors(() => journal.Write(RecordOf(run)));   // If this write fails, the damage is found again after the next start.
        Apply(run);
        slots!.Free(lost);
        BackUpSlots(chain);
        var damage = new QuarantinedRecord(chain.Id, null, $"piece {count} of attachment {chain.Id.Short} is damaged: it will be fetched again from a peer");
        _quarantine.RemoveAll(earlier => earlier.ObjectId == chain.Id);
        _quarantine.Add(damage);
        Truncated?.Invoke(chain.Id);
        return damage;
    }

    private static void IgnoreStoreErrors(Action write)
    {
        try
        {
            write();
        }
        catch (JournalException)
        {
            // The failed write is ignored, because it is attempted again the next time that the store is opened.
        }
    }

    private const string SlotBackupPrefix = "piece-places/";
}
