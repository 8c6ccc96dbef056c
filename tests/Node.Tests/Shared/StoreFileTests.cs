using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>A store file that has lost its bytes, and the rights of files that hold a store's data.</summary>
public sealed class StoreFileTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_store_of_0_bytes_is_refused_and_left_alone_until_a_backup_is_restored()
    {
        using DataFolder data = new();
        await data.CreateSetAsync("shopping");
        string backup = Path.Combine(data.Path, "copy.db");
        await Do(data, "backup", backup);
        data.Write("store.db", "");

        string[][] commands = [["list"], ["create", "set", "other"], ["query", "select 1"], ["serve", "--listen", "ws://127.0.0.1:0"]];
        foreach (string[] command in commands) await Fails(data, ExitCode.Store, "it has 0 bytes", command);
        Assert.Equal(0, new FileInfo(data.Store).Length);
        await Do(data, "restore", backup, "--replace");
        await Do(data, "add", "shopping", "milk");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_whose_creation_was_interrupted_is_created_at_the_next_start()
    {
        using DataFolder data = new();
        string mark = data.Write("store.db.new", "");
        data.Write("store.db", "");
        await Do(data, "create", "set", "shopping");
        Assert.False(File.Exists(mark));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Backups_archives_salvaged_stores_and_exports_of_encrypted_objects_are_readable_only_by_their_owner()
    {
        if (OperatingSystem.IsWindows()) Assert.Skip("Windows has no modes");
        using DataFolder data = new(), shared = new();
        await Do(data, "create", "set", "diary", "--private");
        string[] files = [.. ((string[])["copy.db", "diary.hhs", "diary.csv", "store.db"]).Select(name => Path.Combine(shared.Path, name))];
        await Do(data, "backup", files[0]);
        await Do(data, "export", "diary", "--archive", files[1]);
        await Do(data, "export", "diary", "--to", files[2]);
        await Do(data, "verify", "--salvage", shared.Path);
        foreach (string file in files)
            if (!OperatingSystem.IsWindows()) Assert.Equal((file, UnixFileMode.UserRead | UnixFileMode.UserWrite), (file, File.GetUnixFileMode(file)));
    }
}
