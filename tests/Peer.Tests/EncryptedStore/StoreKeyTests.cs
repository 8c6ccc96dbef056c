using Hhs.Actors.Journal;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>Keys that do not fit the folder, and damage that must not be taken for such a key.</summary>
public sealed class StoreKeyTests : KeyedApps
{
    [Theory]
    [InlineData(0, 1, "has 0 bytes")]
    [InlineData(31, 1, "has 31 bytes")]
    [InlineData(33, 1, "has 33 bytes")]
    [InlineData(32, 0, "has only zeros")]
    public void A_key_of_another_length_or_of_zeros_is_refused(int length, byte value, string reason)
    {
        var refused = Assert.Throws<ArgumentException>(() => new HhsPeer { Folder = Folder, StoreKey = [.. Enumerable.Repeat(value, length)] });

        Assert.Contains($"StoreKey {reason}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Clearing_an_array_does_not_change_the_key_of_a_peer()
    {
        byte[] key = Convert.FromHexString(Key);
        using var app = new HhsPeer { Folder = Folder, StoreKey = key };

        Array.Clear(key);
        Array.Clear(app.StoreKey!);

        Assert.Equal(Convert.FromHexString(Key), app.StoreKey);
    }

    [Fact]
    public void The_salt_of_a_key_stays_the_same_in_every_release() =>
        Assert.Equal("4B3BA94DEBF7DE0C4B8457E7CFF9EDA2", Convert.ToHexString(StoreHeader.SaltFor([.. Enumerable.Repeat((byte)7, 32)])));

    [Fact(Timeout = Hang.Test)]
    public async Task A_key_without_the_bundle_is_refused_before_the_folder_is_created()
    {
        var (folder, key) = (Folder, Convert.FromHexString(Key));
        await using var hhs = new HhsPeer { Folder = folder, StoreKey = key };

        var refused = await Assert.ThrowsAsync<JournalException>(() => hhs.OpenAsync(Cancel));

        Assert.Equal(JournalFault.NoCipher, refused.Fault);
        Assert.Contains("Add the package SQLite3MC.PCLRaw.bundle", refused.Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(Folder));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_wrong_or_missing_key_changes_nothing_after_a_kill_and_starts_no_repair()
    {
        await (await FillAsync(Key)).KillAsync();
        Assert.True(SqliteJournal.HasLog(Database));
        var app = Run();
        await AssertKeysRefusedAsync(app);

        // A repair is requested.
        await File.WriteAllBytesAsync(Database + ".needs-repair", [], Cancel);
        await AssertKeysRefusedAsync(app);
        await AssertOpensAsync(app);

        // A repair was killed between its renames.
        File.Move(Database, Database + ".repaired");
        await AssertKeysRefusedAsync(app);
        await AssertOpensAsync(app);

        // A backup has only the database.
        foreach (string file in Directory.GetFiles(Folder).Where(file => file != Database)) File.Delete(file);
        await AssertKeysRefusedAsync(app);
        await AssertOpensAsync(app);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_key_is_refused_for_plain_data_of_any_release_and_the_bundle_still_opens_a_plain_store()
    {
        var (app, files) = (Run(), WriteOld("ann"));
        await AssertRefusedAsync(app, Key, JournalFault.NotEncrypted, "store.hhs is not encrypted, and was not changed. Open the folder without StoreKey");
        Directory.Delete(Folder, recursive: true);

        await using (var plain = Start("ann")) await plain.Map("notes", TodoJson.Default.Todo).PutAsync("tea", new("tea"));
        await AssertRefusedAsync(app, Key, JournalFault.NotEncrypted, "device.db is not encrypted, and was not changed. Open the folder without StoreKey");
        Assert.Equal("opened", await OpenAsync(app, key: ""));
        Assert.Equal("1 and 0", await app.AskAsync("read"));
        await app.AskAsync("close");

        string plainFile = Database;
        string oldLog = $"{files.Database}-wal.foreign-1";
        foreach (string leftover in (string[])[files.DamagedDatabase, files.RepairDraft, files.Draft, files.OldPieces, files.DamagedCopy, oldLog])
        {
            File.Move(plainFile, plainFile = leftover);
            await AssertRefusedAsync(app, Key, JournalFault.NotEncrypted, $"Move {Path.GetFileName(leftover)}* out of the folder");
        }
        File.Delete(plainFile);
        Assert.Equal("opened", await OpenAsync(app, Key));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_damaged_first_page_is_repaired_or_reported_as_damage_and_never_as_a_wrong_key()
    {
        var app = await FillAsync(Key);
        string id = await app.AskAsync("id");
        await app.AskAsync("close");

        // The fingerprint, its checksum, unused bytes of SQLite's header, and the page's authentication tag.
        foreach (int offset in (int[])[3, 15, 80, 4095])
        {
            ChangeDatabase(bytes => bytes[offset] ^= 1);
            if (offset < 16) await AssertRefusedAsync(app, OtherKey, JournalFault.NotADatabase, "its first page is damaged");
            else await AssertRefusedAsync(app, OtherKey, JournalFault.WrongKey, "another key");
            Assert.Equal("opened", await OpenAsync(app, Key));
            Assert.Equal(id, await app.AskAsync("id"));
            Assert.True(File.Exists(Database + ".damaged"));
            await AssertOpensAsync(app);
            File.Delete(Database + ".damaged");
        }

        ChangeDatabase(bytes => bytes.AsSpan(0, 512).Clear());
        await AssertRefusedAsync(app, Key, JournalFault.NotADatabase, "its first page is damaged. Restore a backup");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_wrong_tag_on_any_page_loses_no_data_and_is_repaired_at_the_next_start()
    {
        var app = await FillAsync(Key);
        string id = await app.AskAsync("id");
        await app.AskAsync("close");
        byte[] intact = await File.ReadAllBytesAsync(Database, Cancel);

        int repairs = 0;
        for (int end = 4096; end <= intact.Length; end += 4096)
        {
            Array.ForEach(Directory.GetFiles(Folder, "device.db*"), File.Delete);
            await File.WriteAllBytesAsync(Database, [.. intact[..(end - 1)], (byte)~intact[end - 1], .. intact[end..]], Cancel);
            Assert.Equal("opened", await OpenAsync(app, Key));
            await app.AskAsync("read");   // A read of the damaged page fails, and requests the repair.
            Assert.Equal("opened", await OpenAsync(app, Key));
            Assert.Equal((id, "20 and 1"), (await app.AskAsync("id"), await app.AskAsync("read")));
            await app.AskAsync("close");
            if (File.Exists(Database + ".damaged")) repairs++;
        }
        Assert.True(repairs > 10, $"{repairs} repairs");
    }

    private async Task AssertKeysRefusedAsync(AppProcess app)
    {
        await AssertRefusedAsync(app, OtherKey, JournalFault.WrongKey, "Set HhsPeer.StoreKey to its current key, or add that key to OldStoreKeys");
        await AssertRefusedAsync(app, key: "", JournalFault.KeyMissing, "Set HhsPeer.StoreKey to its key");

        string[] before = Snapshot();
        await using var withoutKey = Start("ann");
        await using var withoutBundle = new HhsPeer { Folder = Folder, StoreKey = Convert.FromHexString(Key) };
        Assert.Equal(JournalFault.KeyMissing, (await Assert.ThrowsAsync<JournalException>(() => withoutKey.OpenAsync(Cancel))).Fault);
        Assert.Equal(JournalFault.NoCipher, (await Assert.ThrowsAsync<JournalException>(() => withoutBundle.OpenAsync(Cancel))).Fault);
        Assert.Equal(before, Snapshot());
    }

    private async Task AssertOpensAsync(AppProcess app)
    {
        Assert.Equal("opened", await OpenAsync(app, Key));
        Assert.Equal("20 and 1", await app.AskAsync("read"));
        await app.AskAsync("close");
    }
}
