using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using SQLitePCL;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>The SQLite store's demands on the system and on the app's process.</summary>
public sealed class SqlitePlatformTests
{
    // RHEL 8 has this version.
    [Fact]
    public void The_shipped_SQLite_needs_no_newer_glibc_than_2_28()
    {
        string library = File.ReadAllText(IsolatedSqlite.NativeLibrary, Encoding.Latin1);
        var needed = Regex.Matches(library, @"GLIBC_(2\.\d+)").Max(match => Version.Parse(match.Groups[1].Value));
        Assert.SkipWhen(needed is null, "this system has another C library");
        Assert.InRange(needed!, new(2, 0), new Version(2, 28));
    }

    [Fact]
    public void Opening_without_the_native_library_names_the_cause_and_creates_no_file() => IsolatedSqlite.Run(static path =>
    {
        var failure = Assert.Throws<JournalException>(() => SqliteJournal.Open(path, SqliteOptions.Device));
        Assert.Contains("e_sqlite3 cannot be loaded", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(path)!));
    }, missing: "e_sqlite3");

    [Fact]
    public void Opening_keeps_the_SQLite_provider_that_the_app_has_set() => IsolatedSqlite.Run(static path =>
    {
        var provider = new SQLite3Provider_e_sqlite3();
        raw.SetProvider(provider);
        SqliteJournal.Open(path).Dispose();
        Assert.Same(provider, typeof(raw).GetProperty("Provider", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null));
    });

    [Fact]
    public void A_write_to_a_deleted_store_fails_on_a_system_that_reports_no_file_identity() => IsolatedSqlite.Run(static path =>
    {
        using var journal = SqliteJournal.Open(path, SqliteOptions.Device);
        journal.Append(ObjectId(1), Entry("a"));
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);
        Assert.Equal(JournalFault.Unwritable, Assert.Throws<JournalException>(() => journal.Append(ObjectId(1), Entry("b"))).Fault);
    }, missing: "libc");

    [Fact, Trait("Category", "Long")]
    public void Rewriting_the_SQLite_store_of_an_earlier_release_writes_nothing_to_the_temporary_folder() => IsolatedSqlite.Run(static path =>
    {
        using var journal = SqliteJournal.Open(path);
        // VACUUM needs a temporary file only for more data than its cache holds.
        byte[] large = new byte[(SqliteConnections.WriterCacheKibibytes + 4096) << 10];
        journal.PutSetting("large", large);
        string temporary = Directory.CreateDirectory(path + " temporary").FullName;
        using (var session = new SqliteSession(path, SessionMode.ReadWrite, 64)) session.Execute($"DROP VIEW wiped; PRAGMA temp_store_directory = '{temporary}'");
        Directory.SetLastWriteTimeUtc(temporary, DateTime.UnixEpoch);
        string[] files = Directory.GetFiles(Path.GetDirectoryName(path)!);

        ((IDatabaseJournal)journal).Scrub();

        Assert.Equal(DateTime.UnixEpoch, Directory.GetLastWriteTimeUtc(temporary));
        Assert.Equal(files.Order(), Directory.GetFiles(Path.GetDirectoryName(path)!).Order());
        Assert.True(journal.TryGetSetting("large", out var kept) && kept.Span.SequenceEqual(large));
    });

    [Fact]
    public void Opening_deletes_the_copy_that_an_interrupted_scrub_has_left()
    {
        using var store = new ScratchStore();
        store.Open().Dispose();
        File.Copy(store.Path, store.Path + ".rewriting");
        store.Open().Dispose();
        Assert.False(File.Exists(store.Path + ".rewriting"));
    }

    [Fact, Trait("Category", "Long")]
    public void Scrubbing_deleted_data_from_a_device_store_with_many_small_collections_needs_little_memory() => IsolatedSqlite.Run(static path =>
    {
        using var journal = SqliteJournal.Open(path, SqliteOptions.Device);
        var chain = Chain(100, new string('x', 1500));
        journal.Append([.. Enumerable.Range(0, 100).Select(number => new ObjectBatch(ObjectId(number), chain))]);
        raw.sqlite3_memory_highwater(1);

        ((IDatabaseJournal)journal).Scrub();

        Assert.InRange(raw.sqlite3_memory_highwater(0), 1, 6 << 20);
        Assert.Equal(10_000, journal.VerifyAll().Entries);
    });
}
