using System.IO.Compression;
using Hhs.Actors.Journal;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>Encrypting an existing store, and changing its key. An empty key means a plain store.</summary>
[Trait("Category", "Long")]
public sealed class KeyChangeTests : KeyedApps
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_store_keeps_its_device_maps_and_sealing_through_two_changes_and_leaves_no_plain_file()
    {
        // A device seals only after it has synced with a peer.
        string relay = $"{(await RelayAsync()).Address()}";
        var app = await FillAsync(key: "", relay);
        Assert.Equal("final", await app.AskAsync("post\tfirst"));
        string id = await app.AskAsync("id");
        var second = Run(relay);
        Assert.StartsWith("refused Locked", await ChangeAsync(second, Key, ""), StringComparison.Ordinal);
        await app.KillAsync();
        foreach (string suffix in (string[])[".damaged", ".damaged-wal", ".repairing", ".migrating", ".rewriting", "-wal.foreign-1"])
            await File.WriteAllTextAsync(Database + suffix, Canary, Cancel);

        foreach (string key in (string[])[Key, OtherKey, OtherKey])
        {
            Assert.Equal("opened", await ChangeAsync(second, key, $",{Key}"));
            Assert.Equal((id, "20 and 1"), (await second.AskAsync("id"), await second.AskAsync("read")));
            await second.AskAsync("close");
            AssertNoPlainData();
        }

        await AssertRefusedAsync(second, Key, JournalFault.WrongKey, "OldStoreKeys");
        Assert.Equal("opened", await OpenAsync(second, OtherKey));
        Assert.Equal("final", await second.AskAsync("post\tsecond"));
    }

    // Each archive has the folder of Bob, a member with a rolled-back loan and an unsent post. The keys protect nothing.
    [Theory(Timeout = Hang.Test)]
    [InlineData("3a9af6486", "X2hiV0A78kzPB/gPUsmlRyAw/Z1okzzx4bE3+GNsc4A=", "AVHAGf9OO1X0LYCCcrSFzihbsupXH+jOz63MXomFUCw=")]
    [InlineData("07391fb28", "SJOGZ7F/ejoJal0gdrfkFMtXz1VsWfxZ42UaKWrU4iw=", "J0164A9Ypj6N95x1mHwhQTJDwnbg2OM9xJak+Ga5qj4=")]
    public async Task The_encrypted_store_of_a_release_opens_whole_after_a_refused_a_cancelled_and_a_complete_change(string release, string bob, string ann)
    {
        string town = $"{bob}; posts: hello plan unsent; final: hello plan; drill: {ann}; rolled back: 1; file: 90000; amended: True";
        string released = Convert.ToHexString([.. Enumerable.Range(1, 32).Select(number => (byte)number)]);
        await ZipFile.ExtractToDirectoryAsync(Checkout.At($"tests/Peer.Tests/EncryptedStore/{release}-bob.zip"), Folder, Cancel);
        var (app, before) = (Run(), Snapshot());

        Assert.StartsWith("refused WrongKey", await ChangeAsync(app, Key, $",{OtherKey}"), StringComparison.Ordinal);
        Assert.Equal(before, Snapshot());
        Assert.Equal("cancelled", await app.AskAsync($"change-and-dispose\t{Folder}\t{Key}\t{released}"));
        AssertNoDraft();
        Assert.Equal("opened", await OpenAsync(app, released));
        Assert.Equal(town, await app.AskAsync("town"));

        Assert.Equal("opened", await ChangeAsync(app, Key, $"{OtherKey},{released}"));
        Assert.Equal("opened", await OpenAsync(app, Key));
        Assert.Equal(town, await app.AskAsync("town"));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task A_kill_at_each_step_leaves_a_whole_store_with_one_of_the_keys(bool hadKey)
    {
        string oldKey = hadKey ? OtherKey : "";
        var app = await FillAsync(oldKey);
        string id = await app.AskAsync("id");
        bool isCommitted = false;
        for (int step = 0; !isCommitted; step++)
        {
            await app.AskAsync("close");
            var killed = Run();
            isCommitted = await killed.AskAsync($"change-and-pause\t{Folder}\t{Key}\t{oldKey}\t{step}") == "paused at 1";
            await killed.KillAsync();
            if (isCommitted || hadKey) AssertNoPlainData();

            Assert.Equal("opened", await OpenAsync(app, isCommitted ? Key : oldKey));
            Assert.Equal((id, "20 and 1"), (await app.AskAsync("id"), await app.AskAsync("read")));
            AssertNoDraft();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_is_migrated_or_repaired_before_it_gets_its_new_key()
    {
        WriteOld("ann", old => old.PutSetting(Canary, new byte[1]));
        var app = Run();
        Assert.Equal("opened", await ChangeAsync(app, Key, ""));
        string id = await app.AskAsync("id");
        await app.AskAsync("close");
        AssertNoPlainData();

        ChangeDatabase(bytes => bytes[^1] ^= 1);

        await AssertKeepsRescueCopyAsync(app, OtherKey, Key, Database + ".damaged");
        Assert.Equal("opened", await ChangeAsync(app, OtherKey, Key));
        Assert.Equal("opened", await OpenAsync(app, OtherKey));
        Assert.Equal(id, await app.AskAsync("id"));
    }

    [Theory(Timeout = Hang.Test), InlineData("device.db.damaged"), InlineData("store.hhs.damaged")]
    public async Task The_start_that_makes_a_rescue_copy_keeps_it_and_the_next_start_encrypts(string copy)
    {
        WriteOld("ann", old =>
        {
            old.PutSetting(Canary, new byte[1]);
            old.PutSetting("later", new byte[1]);
        });
        var app = Run();
        if (copy == "device.db.damaged")
        {
            Assert.Equal("opened", await OpenAsync(app, key: ""));
            await File.WriteAllTextAsync(Database + ".needs-repair", "", Cancel);
        }
        else
        {
            byte[] bytes = await File.ReadAllBytesAsync(FolderOf("ann/store.hhs"), Cancel);
            bytes[bytes.AsSpan().IndexOf("canary"u8)] ^= 1;
            await File.WriteAllBytesAsync(FolderOf("ann/store.hhs"), bytes, Cancel);
        }

        await AssertKeepsRescueCopyAsync(app, Key, "", Path.Join(Folder, copy));

        Assert.Equal("opened", await ChangeAsync(app, Key, ""));
        await app.AskAsync("close");
        AssertNoPlainData();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_on_a_full_disk_leaves_the_old_key_unless_snapshots_can_make_room()
    {
        Directory.CreateDirectory(Folder);
        bool isMounted = OperatingSystem.IsLinux() && (await AppProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", Folder)).Code == 0;
        Assert.SkipUnless(isMounted, "no right to mount a disk");
        try
        {
            var app = await FillAsync(key: "");
            await app.AskAsync($"upload\t{Canary}\tseekable");
            await app.AskAsync("close");
            await File.WriteAllBytesAsync(Path.Join(Folder, "filler"), new byte[new DriveInfo(Folder).AvailableFreeSpace - 200_000], Cancel);

            Assert.Contains("cannot get its new key, because the disk is full", await ChangeAsync(app, Key, ""), StringComparison.Ordinal);

            AssertNoDraft();
            Assert.Equal("opened", await OpenAsync(app, key: ""));
            Assert.Equal("21 and 1", await app.AskAsync("read"));

            await app.AskAsync("close");
            using (var store = SqliteJournal.Open(Database, SqliteOptions.Device))
                store.Persistent!.Snapshots!.Write(store.Objects[0].ObjectId, new byte[100]);
            File.Move(Path.Join(Folder, "filler"), Directory.GetFiles(Folder, "*.snapshot-*")[0], overwrite: true);
            Assert.Equal("opened", await ChangeAsync(app, Key, ""));
            Assert.Equal("21 and 1", await app.AskAsync("read"));
        }
        finally
        {
            await AppProcess.RunAsync("umount", "--lazy", Folder);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Old_keys_without_a_new_key_are_refused()
    {
        (string folder, byte[]? newKey, byte[]? oldKey) = (Folder, null, null);
        await using var hhs = new HhsPeer { Folder = folder, StoreKey = newKey, OldStoreKeys = [oldKey] };

        await Assert.ThrowsAsync<ArgumentException>(() => hhs.OpenAsync(Cancel));

        Assert.False(Path.Exists(Folder));
    }

    private Task<string> ChangeAsync(AppProcess app, string key, string oldKeys) => app.AskAsync($"change\t{Folder}\t{key}\t{oldKeys}");

    private async Task AssertKeepsRescueCopyAsync(AppProcess app, string key, string oldKeys, string copy)
    {
        Assert.Contains($"{Path.GetFileName(copy)}* out of the folder", await ChangeAsync(app, key, oldKeys), StringComparison.Ordinal);
        Assert.StartsWith("refused", await app.AskAsync("read"), StringComparison.Ordinal);
        Assert.True(File.Exists(copy));
    }

    private void AssertNoDraft() => Assert.Empty(Directory.GetFiles(Folder, "*.encrypting*"));

    private void AssertNoPlainData()
    {
        var search = new SecretSearch();
        search.Add("text", Canary);
        search.Add("schema", "CREATE TABLE payload");
        Assert.Empty(search.FindIn(Folder, TempFolder));
    }
}
