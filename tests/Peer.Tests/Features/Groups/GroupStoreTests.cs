using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.Groups;

public sealed class GroupStoreTests : IDisposable
{
    private static readonly ContentHash Group = ContentHash.Of([1]);
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-group").FullName;
    private readonly MemoryFile _file = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Records_of_any_size_are_read_before_and_after_their_commit_and_pass_the_verification(bool isSqlite)
    {
        var random = new Random(1);
        byte[][] records = [.. Enumerable.Range(0, 1500).Select(number => new byte[number == 700 ? IGroupStore.RecordBytesMax : number % 90])];
        foreach (byte[] record in records) random.NextBytes(record);
        using (var journal = Open(isSqlite))
        {
            var store = new GroupStore(journal, Group);
            foreach (var (position, record) in records.Index()) Assert.Equal(position, store.Append("chapter/1", record));
            Assert.Equal(records[3], store.Read("chapter/1", 3).ToArray());
            Commit(store, journal);
        }
        using var again = Open(isSqlite);
        var reopened = new GroupStore(again, Group);
        Assert.Equal(records.Length, reopened.Append("chapter/1", new byte[] { 9 }));
        Commit(reopened, again);
        foreach (var (position, record) in records.Index()) Assert.True(record.AsSpan().SequenceEqual(reopened.Read("chapter/1", position).Span));
        Assert.Empty(again.VerifyAll().NewlyQuarantined);
        Assert.Equal(records.Length + 1, new GroupStore(again, Group).CountOf("chapter/1"));
    }

    [Fact]
    public void Only_the_read_of_an_earlier_record_loads_the_index_of_a_log()
    {
        var counter = ReadCounter.Over(new MemoryJournal());
        var store = new GroupStore(counter.Journal, Group);
        for (byte number = 0; number < 3; number++) store.Append("log", new[] { number });
        Commit(store, counter.Journal);
        store = new(counter.Journal, Group);
        store.Append("log", new byte[] { 3 });
        Commit(store, counter.Journal);
        Assert.Equal((4, 2), (store.CountOf("log"), store.Read("log", 2).Span[0]));
        Assert.Empty(counter.Loads);
        Assert.Equal(0, store.Read("log", 0).Span[0]);
        Assert.Single(counter.Loads);
    }

    [Fact]
    public void A_page_reads_an_earlier_record_without_reading_the_whole_log()
    {
        var random = new Random(1);
        byte[][] records = [.. Enumerable.Range(0, 400).Select(_ => new byte[10_000])];
        foreach (byte[] record in records) random.NextBytes(record);
        using (var journal = Open(isSqlite: false))
        {
            var store = new GroupStore(journal, Group);
            foreach (byte[] record in records) store.Append("log", record);
            Commit(store, journal);
        }
        using var again = Open(isSqlite: false);
        long before = _file.BytesRead;

        Assert.Equal(records[200], new GroupStore(again, Group).Read("log", 200).ToArray());

        Assert.InRange(_file.BytesRead - before, records[200].Length, records.Sum(record => record.Length) / 4);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_dropped_name_can_be_used_in_the_same_commit_even_if_a_crash_interrupts_the_deletion(bool isInterrupted)
    {
        var journal = new MemoryJournal();
        var store = new GroupStore(journal, Group);
        store.Append("log", new byte[] { 1 });
        store.Append("log", new byte[] { 2 });
        Commit(store, journal);
        store.Drop("log");
        Assert.Empty(store.Logs);
        store.Append("log", new byte[] { 3 });
        if (isInterrupted) journal.Append(store.Prepare(store.Take()));
        else Commit(store, journal);
        Assert.Equal(isInterrupted ? 2 : 1, journal.Objects.Count);

        store = new(journal, Group);
        Assert.Equal((1, 3), (store.CountOf("log"), store.Read("log", 0).Span[0]));
        Commit(store, journal);
        Assert.Single(journal.Objects);
        Assert.Single(journal.Settings(StoreKeys.GroupLog));
    }

    [Fact]
    public void A_log_that_has_lost_its_end_is_shorter_and_takes_further_records()
    {
        var journal = new MemoryJournal();
        var store = new GroupStore(journal, Group);
        for (byte number = 0; number < 3; number++) store.Append("log", new[] { number });
        Commit(store, journal);
        store = new(journal, Group);
        var log = journal.Objects.Single();
        journal.Replacing.Replace(new(log.ObjectId, log.Frontier!.ToHashSet(), [], []));
        Assert.Equal(JournalFault.DamagedRecord, Assert.Throws<JournalException>(() => store.Read("log", 2)).Fault);

        store = new(journal, Group);
        Assert.Equal(2, store.Append("log", new byte[] { 9 }));
        Commit(store, journal);
        Assert.Equal(1, store.Read("log", 1).Span[0]);
    }

    private IJournal Open(bool isSqlite) => isSqlite ? SqliteJournal.Open(Path.Join(_folder, "store.db")) : new FileJournal(_file);

    private static void Commit(GroupStore store, IJournal journal)
    {
        var changes = store.Take();
        journal.Append(store.Prepare(changes));
        store.Finish(changes);
    }
}
