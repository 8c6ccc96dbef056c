using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A device's SQLite store keeps the contract of all stores, stays small, and survives kills and damage.</summary>
public sealed class DeviceSqliteTests : JournalContract
{
    private readonly DeviceStore _store = new();

    protected override IJournal Open() => _store.Open();

    public override void Dispose()
    {
        base.Dispose();
        _store.Dispose();
    }

    [Fact]
    public void Single_writes_are_compacted_into_full_blocks_however_briefly_the_app_runs()
    {
        foreach (var run in Chain(35).Chunk(5))
        {
            using var journal = _store.Open(blockEntries: 16);
            foreach (var entry in run) journal.Append(ObjectId(1), entry);
            Assert.InRange(_store.Query("SELECT COUNT(*) FROM entry"), 0, 15);
        }
        Assert.Equal(2, _store.Query("SELECT COUNT(*) FROM block"));
    }

    [Fact]
    public void Versions_of_a_long_note_are_compressed_together_and_their_space_returns_after_a_drop()
    {
        var saves = Chain(70, new Random(1).GetString("abcdefghijklmnopqrstuvwxyz ", 60_000));
        foreach (var save in saves) Journal.Append(ObjectId(1), save);
        Reopen();
        Assert.InRange(_store.Bytes, 200_000, 500_000);
        Assert.All(saves, save => Assert.True(Journal.TryReadPayload(ObjectId(1), save.Entry, out var read) && read.Span.SequenceEqual(save.Payload.Span)));
        Assert.Empty(Journal.VerifyAll().NewlyQuarantined);

        Journal.Drop(ObjectId(1));
        Reopen();
        Assert.InRange(_store.Bytes, 0, 100_000);
    }

    [Fact]
    public void A_drop_that_a_kill_interrupted_is_finished_at_the_next_start()
    {
        Journal.Append(ObjectId(1), [.. Chain(300)]);
        Reopen();
        _store.Query("INSERT INTO dropped SELECT id FROM object");
        _store.Query("DELETE FROM object");

        Journal.Append(ObjectId(2), Entry("new"));
        Assert.Single(Journal.Names(ObjectId(2)));
        Assert.Equal(0, _store.Query("SELECT COUNT(*) FROM block"));
    }

    [Fact]
    public void WalStamp_matches_the_write_ahead_log_after_a_kill_but_not_beside_an_older_database()
    {
        byte[]? older = null;
        for (int i = 0; i < 12; i++)
        {
            Journal.PutSetting($"{i % 3}", Enumerable.Repeat((byte)(i + 1), 300_000).ToArray());
            older ??= _store.Read();
            using var killed = _store.Killed();
            Assert.True(WalStamp.Matches(killed.Database));
        }
        Journal.PutSetting("last", new byte[1]);
        using var restored = _store.Killed();
        File.WriteAllBytes(restored.Database, older!);
        Assert.False(WalStamp.Matches(restored.Database));
    }

    [Fact]
    public void A_database_that_is_replaced_by_its_copy_loses_no_write()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "an open file cannot be replaced");
        var chain = Chain(2);
        Journal.Append(ObjectId(1), chain[0]);
        Journal.PutSetting("key", new byte[1]);
        File.WriteAllBytes(_store.Database + ".copy", _store.Read());
        File.Move(_store.Database + ".copy", _store.Database, overwrite: true);
        Journal.Append(ObjectId(1), chain[1]);

        using var killed = _store.Killed();
        using var restarted = killed.Open();
        Assert.Equal(2, restarted.Names(ObjectId(1)).Length);
        Assert.True(restarted.TryGetSetting("key", out _));
    }

    [Fact]
    public void A_damaged_setting_is_absent_and_reported_once_until_it_is_written_again()
    {
        foreach (string name in (string[])["key/a", "key/b"]) Journal.PutSetting(name, new byte[1]);
        _store.Query("UPDATE setting SET value = x'01' WHERE name = 'key/a'");

        Assert.Contains("key/a", Assert.Single(Journal.VerifyAll().NewlyQuarantined).Reason, StringComparison.Ordinal);
        Assert.False(Journal.TryGetSetting("key/a", out _));
        Assert.Equal("key/b", Assert.Single(Journal.Settings("key/")).Key);
        Assert.Single(Journal.Quarantine);

        Journal.PutSetting("key/a", new byte[] { 1 });
        Assert.True(Journal.TryGetSetting("key/a", out _));
        Assert.Empty(Journal.Quarantine);
    }

    [Theory]
    [InlineData(0), InlineData(2)]
    public void A_record_with_a_damaged_hash_leaves_the_quarantine_when_the_log_is_whole_again(int number)
    {
        var chain = Chain(3);
        Journal.Append(ObjectId(1), [.. chain]);
        _store.Query($"UPDATE entry SET hash = zeroblob(32) WHERE place = {RecordCodec.Place(1, number)}");
        Journal.VerifyAll();
        Reopen();
        Journal.Append(ObjectId(1), chain[0], chain[1]);
        Assert.NotEmpty(Journal.Quarantine);
        Journal.Append(ObjectId(1), chain[2]);
        Assert.Empty(Journal.Quarantine);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Opening_a_store_reports_corruption_if_a_key_differs_between_a_SQLite_table_and_its_index(bool isSetting)
    {
        Journal.Append(ObjectId(1), Entry("any"));
        Journal.PutSetting("name/todos", new byte[1]);
        Reopen();
        byte[] intact = _store.Read(), key = isSetting ? "name/todos"u8.ToArray() : ObjectId(1).ToBytes();
        foreach (int at in (int[])[intact.AsSpan().IndexOf(key), intact.AsSpan().LastIndexOf(key)])
        {
            File.WriteAllBytes(_store.Database, [.. intact[..at], (byte)(intact[at] ^ 1), .. intact[(at + 1)..]]);
            Assert.Equal(JournalFault.Corrupt, Assert.Throws<JournalException>(Open).Fault);
        }
    }

    [Fact]
    public void An_imported_quarantine_record_is_cleared_when_its_entry_arrives()
    {
        var (lost, unknown) = (Entry("lost"), new QuarantinedRecord(ObjectId: default, Entry: null, "damaged"));
        ((SqliteJournal)Journal).Import([new("key", new byte[1])], [new(ObjectId(1), lost.Entry, "damaged"), unknown]);
        Journal.Append(ObjectId(1), lost);
        Assert.Equal([unknown], Journal.Quarantine);
        Assert.True(Journal.TryGetSetting("key", out _));
    }
}
