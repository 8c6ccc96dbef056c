using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.Store;

/// <summary>Attachments in a page's store: records in one file, pieces in the slots of another.</summary>
public sealed class PieceFileTests
{
    private readonly MemoryFile _records = new(), _pieces = new();

    [Fact]
    public void Attachment_pieces_are_read_back_unchanged_and_stored_only_in_the_piece_file()
    {
        JournalEntry[] photo = Photo(1, PieceCodec.EncryptedBytes, PieceCodec.EncryptedBytes, 48, 49, 50), other = Photo(2, 100);
        var journal = Open();
        journal.Append([new(Id(photo), photo[..2]), new(Id(other), other), new(Id(photo), photo[1..3])]);
        journal.Append(Id(photo), photo);   // what is there already is skipped
        foreach (var store in (FileJournal[])[journal, Open()])
        {
            Assert.Equal((6, 2), (Count(store, photo), Count(store, other)));
            Assert.Equal(new(Id(photo), 6, Position.Of(photo[^1].Entry)), store.Objects[0]);
            Assert.True(store.Contains(Id(photo), photo[3].Entry) && !store.Contains(Id(photo), other[1].Entry));
            Assert.False(store.TryReadPayload(Id(photo), other[1].Entry, out _));
            Assert.Equal(8, store.VerifyAll().Entries);
        }
        Assert.InRange(_records.Length, 1, 2000);
    }

    [Fact]
    public void A_refused_commit_leaves_no_attachment_pieces_and_takes_no_space_in_the_attachment_file()
    {
        JournalEntry[] photo = Photo(1, 100, 100, 100);
        var journal = Open();
        Assert.Throws<JournalException>(() => journal.Append([new(Id(photo), photo), new(SampleLog.ObjectId(1), [SampleLog.Chain(2)[1]])]));
        Assert.Equal(JournalFault.MissingPredecessor, Assert.Throws<JournalException>(() => journal.Append(Id(photo), photo[0], photo[2])).Fault);
        _records.Room = _records.Length;
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => journal.Append(Id(photo), photo)).Fault);
        Assert.Equal((0, 0, 0L), (journal.Objects.Count, Open().Objects.Count, _pieces.Length));
    }

    [Fact]
    public void An_attachment_piece_is_refused_if_it_would_use_the_disk_space_reserved_for_other_data()
    {
        JournalEntry[] photo = Photo(1, 100, 100, 100);
        var journal = new FileJournal(_records, _pieces, reservedBytes: 10_000);
        journal.Append(Id(photo), photo[..3]);
        _records.Room = _records.Length + 5_000;
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => journal.Append(Id(photo), photo[3])).Fault);
        journal.PutSetting("other", new byte[4_000]);
        Assert.Equal((3, 0), (Count(journal = Open(), photo), journal.Quarantine.Count));
    }

    [Fact]
    public void The_attachment_file_reuses_the_space_of_deleted_attachments_and_releases_free_space_at_its_end()
    {
        JournalEntry[] first = Photo(1, 100, 100), second = Photo(2, 100), third = Photo(3, 100, 100, 100);
        var journal = Open();
        foreach (var photo in (JournalEntry[][])[first, second]) journal.Append(Id(photo), photo);
        journal.Drop(Id(first));
        (journal = Open()).Append(Id(third), third);
        Assert.Equal((3 * PieceCodec.EncryptedBytes) + 100, _pieces.Length);
        Assert.Equal((0, 2, 4), (Count(journal, first), Count(journal, second), Count(journal, third)));
        foreach (var photo in (JournalEntry[][])[second, third]) journal.Drop(Id(photo));
        Assert.Equal(0, _pieces.Length);
    }

    [Fact, Trait("Category", "Long")]
    public void A_crash_at_any_file_write_of_an_attachment_operation_leaves_the_state_before_or_after_that_operation()
    {
        JournalEntry[] first = Photo(1, 100, 100, 100), second = Photo(2, 100, 100), third = Photo(3, 100, 100, 100, 100);
        (Action<FileJournal> Do, (int, int, int) After)[] steps =
        [
            (journal => journal.Append(Id(first), first[..2]), (2, 0, 0)),
            (journal => journal.Append([new(Id(second), second), new(Id(first), first[2..])]), (4, 3, 0)),
            (journal => journal.Drop(Id(first)), (0, 3, 0)),
            (journal => journal.Append(Id(third), third[..4]), (0, 3, 4)),
            (journal => journal.PutSetting("long", new byte[1 << 20]), (0, 3, 4)),
            (journal => journal.PutSetting("long", null), (0, 3, 4)),   // the file of records is written anew
            (journal => journal.Append(Id(third), third[4]), (0, 3, 5)),
        ];
        var (before, crashes) = ((0, 0, 0), 0);
        Open();
        foreach (var (step, after) in steps)
        {
            var (records, pieces) = (_records.Bytes, _pieces.Bytes);
            for (int halves = 0; ; halves++, crashes++)
            {
                (_records.Bytes, _pieces.Bytes) = (records, pieces);
                var journal = Open();
                int left = halves;
                _records.Crashes = _pieces.Crashes = () => left-- == 0;
                bool isCrash = Record.Exception(() => step(journal)) is OperationCanceledException;
                _records.Crashes = _pieces.Crashes = null;
                journal = Open();
                Assert.Contains((Count(journal, first), Count(journal, second), Count(journal, third)), isCrash ? new[] { before, after } : [after]);
                if (!isCrash) break;
            }
            before = after;
        }
        Assert.InRange(crashes, 25, 100);
        Assert.InRange(_records.Length, 1, 10_000);
    }

    [Fact]
    public void A_damaged_attachment_piece_is_never_returned_and_can_be_stored_again()
    {
        JournalEntry[] photo = Photo(1, 100, 100, 100);
        var journal = Open();
        journal.Append(Id(photo), photo);
        var cut = new List<ContentHash>();
        journal.AttachmentTruncated += cut.Add;
        _pieces.Write(PieceCodec.EncryptedBytes + 7, "wrong"u8);
        Assert.Equal(JournalFault.DamagedRecord, Assert.Throws<JournalException>(() => journal.TryReadPayload(Id(photo), photo[2].Entry, out _)).Fault);
        Assert.Equal((Id(photo), Id(photo), 2), (Assert.Single(cut), Assert.Single(journal.Quarantine).ObjectId, Count(Open(), photo)));
        journal.Append(Id(photo), photo[2..]);
        Assert.Equal(4, Count(Open(), photo));

        _pieces.Truncate(0);
        Assert.Equal(1, Count(Open(), photo));
    }

    [Fact]
    public void A_damaged_deletion_record_does_not_free_the_slot_of_another_attachment()
    {
        JournalEntry[] gone = Photo(1, 100), kept = Photo(2, 100);
        var journal = Open();
        journal.Append(Id(gone), gone);
        journal.Drop(Id(gone));
        long end = _records.Length;
        journal.Append(Id(kept), kept);
        _records.Write(end - 5, "wrong"u8);
        Assert.Equal(Id(gone), Assert.Single((journal = Open()).VerifyAll().NewlyQuarantined).ObjectId);
        Assert.Equal((1, 2), (Count(journal, gone), Count(journal, kept)));
    }

    [Fact]
    public void A_store_opened_without_the_piece_file_shows_the_other_objects_of_a_commit_but_no_attachment()
    {
        var (photo, list) = (Photo(1, 100), SampleLog.Chain(2));
        Open().Append([new(Id(photo), photo), new(list[0].Entry, list)]);
        Assert.Equal(list[0].Entry, Assert.Single(new FileJournal(_records).Objects).ObjectId);
        Assert.Equal(2, Count(Open(), photo));
    }

    [Fact]
    public void Complete_attachments_survive_a_compaction_by_a_release_without_attachment_support()
    {
        JournalEntry[] whole = Photo(1, 100, 100), begun = Photo(2, 100, 100), dropped = Photo(3, 100), damaged = Photo(4, 100, 100);
        var journal = Open();
        journal.Append([new(Id(whole), whole), new(Id(begun), begun[..2]), new(Id(dropped), dropped), new(Id(damaged), damaged)]);
        journal.Drop(Id(dropped));
        _pieces.Write(_pieces.Length - 7, "wrong"u8);
        journal.VerifyAll();
        var earlier = new FileJournal(_records);
        earlier.PutSetting("long", new byte[1 << 20]);
        earlier.PutSetting("long", null);
        Assert.Equal((3, 0, 0, 0), (Count(journal = Open(), whole), Count(journal, begun), Count(journal, dropped), Count(journal, damaged)));

        _pieces.Write(PieceCodec.EncryptedBytes + 7, "wrong"u8);
        journal.VerifyAll();
        Assert.Equal(2, Count(Open(), whole));
    }

    private FileJournal Open() => new(_records, _pieces);

    private static ContentHash Id(JournalEntry[] photo) => photo[0].Entry;

    // The entries that are stored, which must be the first ones, and whole.
    private static int Count(FileJournal journal, JournalEntry[] photo)
    {
        var names = journal.Names(Id(photo));
        Assert.Equal(photo[..names.Length].Select(entry => entry.Entry), names);
        foreach (var (number, name) in names.Index())
        {
            Assert.True(journal.TryReadPayload(Id(photo), name, number, out var payload));
            Assert.True(payload.Span.SequenceEqual(photo[number].Payload.Span));
        }
        return names.Length;
    }

    private static JournalEntry[] Photo(int seed, params int[] lengths)
    {
        var random = new Random(seed);
        byte[][] texts = [.. lengths.Select(length => PieceJson.Of(random.GetItems<byte>([1, 2, 3, 250], length)).ToArray())];
        byte[] create = JsonText.Write(AttachmentPayloads.Create([.. texts.SelectMany(text => ContentHash.Of(text).ToBytes())]));
        List<JournalEntry> entries = [new(new(ContentHash.Of(create), Position.Empty), create, default)];
        foreach (byte[] text in texts) entries.Add(new(new(ContentHash.Of(text), Position.Of(entries[^1].Entry)), text, default));
        return [.. entries];
    }
}
