using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;

namespace Hhs.Peer.Tests.App;

/// <summary>An app whose store is damaged, full or read-only.</summary>
public sealed class StoreTroubleTests : Apps
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Damage_is_told_and_the_lost_items_come_again_from_a_relay(bool isPrivate)
    {
        var relay = await RelayAsync();
        var app = Start("ann", relay);
        var todos = app.Map("todos", TodoJson.Default.Todo, isPrivate);
        await todos.PutAsync("bread", new("bread"));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await todos.PutAsync("long", new(new('a', 30_000)));   // most of the file, so its middle lies here
        await todos.PutAsync("tea", new("tea"));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await app.DisposeAsync();
        await DamageAsync(bytes => bytes.Length / 2);

        Assert.Equal(1, await CountAsync("ann", isPrivate));
        Assert.Contains(Warnings, told => told.Contains("store.hhs is damaged", StringComparison.Ordinal));
        Assert.Contains(Warnings, warning => warning.Contains("Missing changes: 2.", StringComparison.Ordinal));
        await using (var offline = Start("ann")) Assert.Equal(2, await MissingAsync(offline));
        app = Start("ann", relay);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(0, await MissingAsync(app));
        await app.DisposeAsync();
        Warnings.Clear();
        Assert.Equal(3, await CountAsync("ann", isPrivate));
        Assert.DoesNotContain(Warnings, warning => warning.Contains("damaged", StringComparison.Ordinal));

        async Task<int> MissingAsync(HhsPeer peer) =>
            (await (await peer.Map("todos", TodoJson.Default.Todo, isPrivate).RecordAsync()).Object.StatusAsync(Cancel)).MissingEntries;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lost_key_is_told_and_open_items_stay()
    {
        await using (var app = Start("ann")) await app.Map("todos", TodoJson.Default.Todo).PutAsync("bread", new("bread"));
        await DamageAsync(bytes => bytes.AsSpan().IndexOf("identity"u8));
        Assert.Equal(1, await CountAsync("ann"));
        Assert.Contains(Warnings, told => told.Contains("key is lost", StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_and_a_read_only_disk_are_named_and_lose_no_write_that_has_returned()
    {
        string disk = Directory.CreateDirectory(FolderOf("disk")).FullName;
        Assert.SkipUnless(OperatingSystem.IsLinux() && await MountAsync("-t", "tmpfs", "-o", "size=256k", "tmpfs", disk), "no right to mount a disk");
        var (app, later) = (Start("disk/ann"), Start("disk/ann"));
        try
        {
            var (stored, why) = await FillAsync(app);
            Assert.Contains("No space left on device", why, StringComparison.Ordinal);
            await app.DisposeAsync();
            Assert.Equal(stored, await CountAsync("disk/ann"));

            var todos = later.Map("todos", TodoJson.Default.Todo);
            await Assert.ThrowsAsync<HhsException>(() => todos.PutAsync("more", Long));
            Assert.True(await MountAsync("-o", "remount,size=1m", disk));
            await todos.PutAsync("more", Long);
            await later.DisposeAsync();
            Assert.Equal(stored + 1, await CountAsync("disk/ann"));

            // A process that another test is just starting can hold a copy of a file's handle.
            await Eventually.Holds(() => MountAsync("-o", "remount,ro", disk), "the disk is read-only");
            var refused = await Assert.ThrowsAsync<JournalException>(() => CountAsync("disk/ann"));
            Assert.Equal(JournalFault.Unwritable, refused.Fault);
            Assert.Contains("Read-only file system", refused.Message, StringComparison.Ordinal);
        }
        finally
        {
            await app.DisposeAsync();
            await later.DisposeAsync();
            await AppProcess.RunAsync("umount", "--lazy", disk);
        }

        static async Task<bool> MountAsync(params string[] arguments) => (await AppProcess.RunAsync("mount", arguments)).Code == 0;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_at_its_limit_says_so_and_a_drop_makes_room_that_stays_after_a_restart()
    {
        var app = Limited();
        var old = app.Map("old", TodoJson.Default.Todo);
        foreach (string key in (string[])["a", "b", "c", "d"]) await old.PutAsync(key, Long);
        var (stored, why) = await FillAsync(app);
        Assert.Contains("it has 1 MiB, the most for an app", why, StringComparison.Ordinal);
        await app.Opened.Device.DropAsync((await old.RecordAsync()).Object.Id, Cancel);
        await app.DisposeAsync();

        var todos = Limited().Map("todos", TodoJson.Default.Todo);
        Assert.Equal(stored, await todos.CountAsync());
        await todos.PutAsync("more", Long);

        HhsPeer Limited() => Ended(new HhsPeer { Folder = FolderOf("ann"), StoreBytesMax = 1 << 20 });
    }

    // Writes until it is refused. The refused item must not be shown.
    private static async Task<(int Stored, string Why)> FillAsync(HhsPeer app)
    {
        var (todos, stored) = (app.Map("todos", TodoJson.Default.Todo), 0);
        var refused = await Assert.ThrowsAsync<HhsException>(async () =>
        {
            for (; stored < 100; stored++) await todos.PutAsync($"{stored}", Long);
        });
        Assert.Equal(RejectCode.NotStored, refused.Why.Code);
        Assert.NotEqual(0, stored);
        Assert.Equal(stored, await todos.CountAsync());
        return (stored, refused.Message);
    }

    private async Task DamageAsync(Func<byte[], int> where)
    {
        byte[] bytes = await File.ReadAllBytesAsync(FolderOf("ann/store.hhs"), Cancel);
        bytes[where(bytes)] ^= 1;
        await File.WriteAllBytesAsync(FolderOf("ann/store.hhs"), bytes, Cancel);
    }

    private async Task<int> CountAsync(string folder, bool isPrivate = false)
    {
        await using var app = Start(folder);
        return await app.Map("todos", TodoJson.Default.Todo, isPrivate).CountAsync();
    }

    private static readonly Todo Long = new(new('a', 30_000));
}
