using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A damaged file reports how many entries are missing, until they are stored again.</summary>
public sealed class MissingEntriesTests
{
    private readonly MemoryFile _file = new();
    private readonly List<JournalEntry> _ann = Chain(6, "ann"), _bob = Chain(6, "bob");
    private readonly Dictionary<ContentHash, (long Start, long End)> _places = [];

    private ContentHash Ann => _ann[0].Entry;

    private ContentHash Bob => _bob[0].Entry;

    [Fact]
    public void Each_object_has_its_own_count_of_missing_entries_when_several_records_are_damaged()
    {
        Fill();
        foreach (var entry in (JournalEntry[])[_ann[1], _ann[3], _bob[4]]) Flip(_places[entry.Entry].End - 3);
        var journal = new FileJournal(_file);
        Assert.Equal((5, 2, 7), (Count(journal, Ann), Count(journal, Bob), journal.Quarantine.Count));

        journal.Append(Ann, [.. _ann]);
        Assert.Equal((0, 2, 2), (Count(journal, Ann), Count(journal, Bob), new FileJournal(_file).Quarantine.Count));
        journal.Append(Bob, [.. _bob]);
        Assert.Empty(journal.Quarantine);
        Assert.Empty(new FileJournal(_file).Quarantine);
    }

    [Fact]
    public void Missing_entries_are_counted_correctly_whichever_byte_of_a_record_is_damaged()
    {
        Fill();
        long length = _file.Length;
        for (var (at, end) = _places[_ann[2].Entry]; at < end; at++)
        {
            Flip(at);
            var journal = new FileJournal(_file);
            Assert.Equal((at, 4, 4), (at, Count(journal, Ann), journal.Quarantine.Count));
            journal.Append(Ann, [.. _ann]);
            Assert.Empty(new FileJournal(_file).Quarantine);
            _file.Truncate(length);
            Flip(at);
        }
    }

    [Fact]
    public void The_last_entry_of_an_object_is_missing_until_it_is_supplied()
    {
        Fill();
        Flip(_places[_ann[5].Entry].End - 3);
        var journal = new FileJournal(_file);
        Assert.Equal(1, Count(journal, Ann));
        journal.Append(Ann, _ann[5]);
        Assert.Empty(new FileJournal(_file).Quarantine);
    }

    [Fact]
    public void The_count_of_missing_entries_survives_compaction_and_is_cleared_by_a_drop()
    {
        Fill();
        Flip(_places[_ann[2].Entry].End - 3);
        var journal = new FileJournal(_file);
        journal.PutSetting("long", new byte[1_100_000]);
        journal.PutSetting("long", null);
        Assert.InRange(_file.Length, 1, 100_000);

        journal = new FileJournal(_file);
        Assert.Equal(4, Count(journal, Ann));
        journal.Drop(Ann);
        Assert.Empty(journal.Quarantine);
        Assert.Empty(new FileJournal(_file).Quarantine);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_status_of_an_object_in_a_page_reports_its_missing_entries()
    {
        Literal.Map about;
        long endOfFirst;
        await using (var tab = new LoopPeer(new FileJournal(_file), WebSocketFrames.ConnectAsync))
        {
            var made = (Literal.Map)await CallTable.InvokeAsync(tab, "peer.create", Literal.Map.Of(("type", "text")));
            about = Literal.Map.Of(("id", made["id"]!), ("index", 0), ("text", "word"));
            await CallTable.InvokeAsync(tab, "text.insert", about);
            endOfFirst = _file.Length;
            await CallTable.InvokeAsync(tab, "text.insert", about);
        }
        Flip(endOfFirst - 3);
        await using var damaged = new LoopPeer(new FileJournal(_file), WebSocketFrames.ConnectAsync);
        Assert.Equal((Literal)2, ((Literal.Map)await CallTable.InvokeAsync(damaged, "object.status", about))["missingEntries"]);
    }

    // One record for each entry, and the two objects take turns.
    private void Fill()
    {
        var journal = new FileJournal(_file);
        foreach (var (id, entry) in _ann.Zip(_bob).SelectMany(pair => new[] { (Ann, pair.First), (Bob, pair.Second) }))
        {
            long start = _file.Length;
            journal.Append(id, entry);
            _places[entry.Entry] = (start, _file.Length);
        }
    }

    private void Flip(long at)
    {
        byte[] one = new byte[1];
        _file.Read(at, one);
        one[0] ^= 1;
        _file.Write(at, one);
    }

    private static int Count(FileJournal journal, ContentHash id) => journal.Quarantine.Count(record => record.ObjectId == id);
}
