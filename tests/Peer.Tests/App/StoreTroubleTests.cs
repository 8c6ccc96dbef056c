using System.Security.Cryptography;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;

namespace Hhs.Peer.Tests.App;

/// <summary>An app whose store is full, read-only or missing.</summary>
public sealed class StoreTroubleTests : Apps
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_full_or_read_only_disk_is_reported_and_no_completed_write_is_lost()
    {
        string disk = Directory.CreateDirectory(FolderOf("disk")).FullName;
        Assert.SkipUnless(OperatingSystem.IsLinux() && await MountAsync("-t", "tmpfs", "-o", "size=4m", "tmpfs", disk), "no right to mount a disk");
        var (app, later) = (Start("disk/ann"), Start("disk/ann"));
        try
        {
            var noRoom = await Assert.ThrowsAsync<HhsException>(() => app.Attachments.AddAsync(new MemoryStream(new byte[5_000_000]), "photo.bin"));
            Assert.Contains("disk is full", noRoom.Message, StringComparison.Ordinal);
            var (stored, why) = await FillAsync(app);
            Assert.Contains("disk is full", why, StringComparison.Ordinal);
            await app.DisposeAsync();
            Assert.Equal(stored, await CountAsync("disk/ann"));

            var todos = later.Map("todos", TodoJson.Default.Todo);
            await Assert.ThrowsAsync<HhsException>(async () =>
            {
                for (; stored < 200; stored++) await todos.PutAsync($"{stored}", Long);
            });
            Assert.True(await MountAsync("-o", "remount,size=12m", disk));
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
    public async Task A_deleted_database_is_reported()
    {
        await CountAsync("ann");
        Assert.Empty(Warnings);
        File.Delete(FolderOf("ann/device.db"));

        Assert.Equal(0, await CountAsync("ann"));
        Assert.Contains("device.db is missing", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_owner_can_read_the_files_with_keys_and_data()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no file modes");
        await Start("ann").Devices.WordsAsync(Cancel);

        foreach (string name in (string[])["device.db", "device.db-wal", "device.db-shm", "recovery.key"])
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(FolderOf($"ann/{name}")).UnixFileMode);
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

    private async Task<int> CountAsync(string folder)
    {
        await using var app = Start(folder);
        return await app.Map("todos", TodoJson.Default.Todo).CountAsync();
    }

    private static Todo Long => new(RandomNumberGenerator.GetHexString(60_000));
}
