using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

public sealed class SqliteScrubTests : ScrubContract, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-scrub-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_drop_removes_the_traces_of_an_object_whose_entries_were_compressed()
    {
        using var journal = OpenSqlite();
        journal.Append(ObjectId(1), [.. Chain(1_024, Secret)]);
        while (journal.CompactOneBlock()) continue;
        Assert.Contains($"{Secret} in table \"block\", compressed", Search());

        journal.Drop(ObjectId(1));
        Assert.Empty(Search());
    }

    // Rows of many sizes in random order make SQLite move rows between pages, which left copies before its version 3.55.
    [Theory, Trait("Category", "Long")]
    [InlineData("restart"), InlineData("kill"), InlineData("backup"), InlineData("earlier release")]
    public void A_drop_leaves_no_copy_of_a_row_that_SQLite_has_moved_between_pages(string between)
    {
        using var other = new ScratchStore();
        using (var first = SqliteJournal.Open(other.Path))
        {
            AppendMixedRows(first, new Random(1));
            if (between == "backup") SqliteBackup.Write(other.Path, StorePath, TestContext.Current.CancellationToken);
            if (between == "kill") Array.ForEach(["", "-wal"], suffix => File.Copy(other.Path + suffix, StorePath + suffix));
        }
        if (between == "earlier release") other.Harm($"{Unmark}; CREATE TABLE old AS SELECT * FROM payload; DROP TABLE old");
        if (!File.Exists(StorePath)) File.Copy(other.Path, StorePath);
        using var journal = OpenSqlite();
        Assert.NotEmpty(Search());

        // Later deletions would rebuild the pages, so the files are searched after each.
        for (int number = 0; number < Objects; number += 2)
        {
            journal.PutSetting($"{number}", null);
            journal.Drop(ObjectId(number));
            using var file = new StreamReader(new FileStream(StorePath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
            Assert.DoesNotContain($"{Secret} {number}.", file.ReadToEnd(), StringComparison.Ordinal);
        }
        Assert.Empty(Search());
        Assert.Equal(journal.Objects.Sum(o => o.EntryCount), journal.VerifyAll().Entries);
        Assert.Empty(journal.Quarantine);
        Assert.True(SqliteWal.IsIntact(StorePath));
    }

    [Fact]
    public void The_first_opening_erases_what_an_earlier_release_has_deleted()
    {
        OpenSqlite().Dispose();
        ScratchStore.Harm(StorePath, $"{Unmark}; INSERT INTO payload VALUES (1, '{Secret}', 0), (2, 'kept', 0); DELETE FROM payload WHERE place = 1");
        Assert.NotEmpty(Search());

        using var journal = OpenSqlite();

        Assert.Empty(Search());
    }

    [Fact]
    public void A_drop_and_a_scrub_change_only_a_few_pages_beside_much_other_data()
    {
        using (var first = OpenSqlite())
        {
            // The free pages of this object would make a rewrite move all others.
            first.Append(ObjectId(1), [.. Chain(50, Secret)]);
            first.Append(ObjectId(2), [.. LargeChain("kept")]);
        }
        byte[] before = File.ReadAllBytes(StorePath);
        using (var journal = OpenSqlite())
        {
            journal.Drop(ObjectId(1));
            ((IDatabaseJournal)journal).Scrub();
        }

        Assert.Empty(Search());
        Assert.InRange(before.Chunk(4096).Zip(File.ReadAllBytes(StorePath).Chunk(4096)).Count(pair => !pair.First.SequenceEqual(pair.Second)), 1, 20);
    }

    [Fact]
    public void A_drop_does_not_fail_beside_a_backup_and_the_next_health_check_erases_its_remains()
    {
        using var journal = OpenSqlite();
        journal.Append(ObjectId(1), [.. Chain(50, Secret)]);
        using (var backup = new SqliteSession(StorePath, SessionMode.ReadWrite, cacheKibibytes: 64))
        {
            backup.Execute("BEGIN; SELECT COUNT(*) FROM payload");
            journal.Drop(ObjectId(1));
            Assert.NotEmpty(Search());
        }

        ((IDatabaseJournal)journal).CheckHealth(write: false);

        Assert.Empty(Search());
    }

    [Fact]
    public async Task The_store_actor_answers_the_drop_of_a_large_object_when_its_blocks_are_gone()
    {
        using var journal = OpenSqlite();
        journal.Append(ObjectId(1), [.. LargeChain(Secret)]);
        Assert.True(ScratchStore.Ask(StorePath, "SELECT SUM(bytes) FROM block") > 1 << 20);
        using var system = ActorSystem.Create("drop", ConfigurationFactory.ParseString("akka.loglevel = OFF").WithFallback(JournalActorTests.Reference()));

        var actor = system.ActorOf(JournalActor.Props(journal, new()));
        await actor.Ask<JournalProtocol.Dropped>(new JournalProtocol.Drop(ObjectId(1)), Hang.Wait, TestContext.Current.CancellationToken);

        Assert.Equal(0, ScratchStore.Ask(StorePath, "SELECT COUNT(*) FROM block"));
        Assert.Equal(0, new FileInfo(StorePath + "-wal").Length);
    }

    // The objects with even numbers have the secret, and so have their settings.
    private static void AppendMixedRows(SqliteJournal journal, Random random)
    {
        var last = new Dictionary<int, ContentHash>();
        foreach (int[] numbers in Enumerable.Range(0, 1_500).Select(_ => random.Next(Objects)).Chunk(50))
        {
            journal.Append([.. numbers.Select(NextBatch)]);
            journal.PutSettings([.. numbers.Select(number => new KeyValuePair<string, ReadOnlyMemory<byte>?>($"{number}", Entry(TextOf(number)).Payload))]);
        }

        string TextOf(int number) => string.Concat(Enumerable.Repeat(number % 2 == 0 ? $"{Secret} {number}." : "Other data stays", random.Next(1, 40)));

        ObjectBatch NextBatch(int number)
        {
            var entry = Entry(TextOf(number), last.TryGetValue(number, out var previous) ? [previous] : []);
            last[number] = entry.Entry;
            return new(ObjectId(number), [entry]);
        }
    }

    private static IEnumerable<JournalEntry> LargeChain(string text)
    {
        var random = new Random(1);
        ContentHash[] previous = [];
        for (int i = 0; i < 256; i++)
        {
            var entry = Entry(text + random.GetHexString(8_000), previous);
            previous = [entry.Entry];
            yield return entry;
        }
    }

    private string StorePath => Path.Combine(_folder.FullName, "journal.db");

    protected override IJournal Open() => OpenSqlite();

    private SqliteJournal OpenSqlite() => SqliteJournal.Open(StorePath);

    protected override string[] Search() => Traces.InFolder(_folder.FullName);

    private const int Objects = 100;
    private const string Unmark = "DROP VIEW IF EXISTS wiped; DROP TABLE IF EXISTS dropped; PRAGMA secure_delete = OFF";
}
