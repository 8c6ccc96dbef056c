using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.Compatibility;

/// <summary>The data that a migration carries over, and folders that two releases share.</summary>
public sealed class MigrationTests : OldFolders
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Store_migration_copies_all_data_except_deleted_data(bool hasSecondHeader)
    {
        var files = WriteOld("ann", old =>
        {
            if (hasSecondHeader) old.Replace(new(Notes, new HashSet<ContentHash> { old.Names(Notes)[200] }, [], []));
        });
        Assert.True(File.ReadAllBytes(files.Marker).AsSpan().StartsWith(hasSecondHeader ? "HHSTORE2"u8 : "HHSTORE1"u8));
        AssertMigrates(files, ReadOld(files));
        Assert.Empty(Warnings);
        Assert.Equal(-1, File.ReadAllBytes(files.Database).AsSpan().IndexOf("a dropped secret"u8));
        if (!OperatingSystem.IsWindows()) Assert.Equal(TempFiles.OwnerOnly, File.GetUnixFileMode(files.Database));
    }

    [Fact, Trait("Category", "Long")]
    public void Store_migration_reports_progress_from_0_to_1_also_within_one_large_file_and_none_at_a_later_start()
    {
        var photo = Photo(3, pieces: 100);
        var files = WriteOld("ann", old => old.Append(photo[0].Entry, photo));
        var (expected, shares) = (ReadOld(files), new List<double>());
        Migrate(files, shares.Add);
        Assert.Equal(shares.Order(), shares);
        Assert.Equal((0d, 1d), (shares[0], shares[^1]));
        Assert.Contains(shares, share => share is > 0.1 and < 0.4);
        Migrate(files, _ => Assert.Fail("nothing is left to migrate"));
        Assert.Equal(expected, ReadNew(files));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(long.MaxValue, true)]
    public void Store_migration_discards_an_unfinished_search_for_attachments_and_keeps_a_finished_one(long next, bool isKept)
    {
        var files = WriteOld("ann", old => old.PutSetting(StoreKeys.AttachmentSearch, BitConverter.GetBytes(next)));
        Migrate(files);
        using var store = SqliteJournal.OpenCopy(files.Database);
        Assert.Equal(isKept, store.TryGetSetting(StoreKeys.AttachmentSearch, out _));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_old_store_format_cannot_open_a_migrated_or_newly_created_folder()
    {
        Migrate(WriteOld("migrated"));
        await using (var app = Start("new")) await app.Map("todos", TodoJson.Default.Todo).CountAsync();
        foreach (string name in (string[])["migrated", "new"])
            Assert.Equal(JournalFault.ForeignSchema, Assert.Throws<JournalException>(() => OpenOld(new(FolderOf(name)))).Fault);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Store_migration_is_refused_while_an_old_release_has_the_folder_open_and_locks_the_folder_while_it_runs()
    {
        var files = WriteOld("ann");
        using (var old = OpenOld(files))
        {
            await using var app = Start("ann");
            var refused = await Assert.ThrowsAsync<JournalException>(() => app.Map("todos", TodoJson.Default.Todo).CountAsync());
            Assert.Equal(JournalFault.Locked, refused.Fault);
            old.Append(Notes, SampleLog.Entry("later"));
        }
        string[] expected = ReadOld(files);
        Migrate(files, _ =>
        {
            Assert.Throws<IOException>(() => OpenOld(files));
            Assert.Throws<IOException>(() => Migrate(files));
        });
        Assert.Equal(expected, ReadNew(files));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_backup_over_a_migrated_folder_is_refused_and_either_store_can_be_chosen(bool usesBackup)
    {
        var (backup, files) = (WriteOld("backup"), WriteOld("ann", old => old.Append(Notes, SampleLog.Entry("later"))));
        string[] expected = ReadOld(usesBackup ? backup : files);
        Migrate(files);
        File.Copy(backup.Marker, files.Marker, overwrite: true);
        File.Copy(backup.OldPieces, files.OldPieces);
        string[] before = HashesOf(files);
        Assert.Contains("has two stores", Assert.Throws<JournalException>(() => Migrate(files)).Message, StringComparison.Ordinal);
        Assert.Equal(before, HashesOf(files));

        foreach (string file in Directory.GetFiles(files.Folder, usesBackup ? "device.db*" : "*.hhs")) File.Delete(file);
        AssertMigrates(files, expected);
    }

    [Fact]
    public void A_leftover_migration_draft_does_not_restore_the_data_of_a_user_who_has_signed_out()
    {
        var files = WriteOld("ann");
        Migrate(files);
        File.Move(files.Database, files.Draft);
        File.Delete(files.Marker);
        Migrate(files);
        Migrate(files);
        Assert.Equal([files.Marker], Directory.GetFiles(files.Folder));
    }

    [Theory]
    [InlineData("objects")]
    [InlineData("entries")]
    [InlineData("settings")]
    public void Store_migration_verification_detects_differing_objects_entries_or_settings_in_the_new_store(string part)
    {
        var files = WriteOld("ann", old => old.Append(Notes, SampleLog.Entry("right")));
        var other = WriteOld("other", old =>
        {
            if (part != "objects") old.Append(Notes, SampleLog.Entry(part == "entries" ? "wrong" : "right"));
            if (part == "settings") old.PutSetting(StoreKeys.Identity, new byte[31]);
        });
        Migrate(other);
        using StoreFile records = new(files.Marker), pieces = new(files.OldPieces);
        using var source = new OldStore(records, pieces);
        var refused = Assert.Throws<JournalException>(() => new StoreCopier(source, _ => { }).Verify(other.Database));
        Assert.Contains(part == "entries" ? $"{Notes}" : part, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Release")]
    public void A_store_at_the_old_limit_of_512_MiB_migrates()
    {
        var files = WriteOld("ann", old =>
        {
            var (last, note) = (old.Names(Notes)[^1], new string(new Random(1).GetItems<char>("abcdefgh ", 60_000)));
            while (old.BytesOf(Notes) < 514 << 20)
            {
                var saves = SampleLog.Chain(100, note, last);
                old.Append(Notes, [.. saves]);
                last = saves[^1].Entry;
            }
        });
        Assert.True(new FileInfo(files.Marker).Length > 512 << 20);
        AssertMigrates(files, ReadOld(files));
    }
}
