using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Peer;
using Hhs.Sqlite;

namespace Hhs.Node.Tests.Commands;

/// <summary>Commands in the folder of an app's HhsPeer. Release 91a925b3 wrote it, with a login, a private map and a partly fetched file.</summary>
public sealed class DeviceFolderTests : IDisposable
{
    private readonly DataFolder _root = new();

    public DeviceFolderTests() => ZipFile.ExtractToDirectory(Path.Join(AppContext.BaseDirectory, "91a925b3.zip"), _root.Path);

    private string Folder => Path.Join(_root.Path, "ann");

    private string Backup => Path.Join(_root.Path, "backup");

    public void Dispose() => _root.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task The_list_and_show_commands_read_server_synced_and_encrypted_maps_of_a_device_without_changing_its_folder()
    {
        await MigrateAsync();
        string[] before = Files();
        string list = await OutputAsync("list");
        Assert.Contains("boards/a", list);
        Assert.Contains("gifts", list);
        Assert.DoesNotContain("boards/closed", list);
        Assert.Contains("Unsaved", await OutputAsync("show", "boards/a"));
        Assert.Contains("Bike", await OutputAsync("show", "gifts"));
        Assert.Equal(before, Files());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task While_the_app_runs_the_show_command_works_on_its_folder_and_a_backup_opens_as_the_same_device()
    {
        await using var app = new HhsPeer { Folder = Folder };
        await app.Map("notes", Text, isPrivate: true).PutAsync("1", "zebras");
        Assert.Contains("zebras", await OutputAsync("show", "notes"));
        await AssertRefusedAsync(4, "is in use", "verify");
        var backup = await HhsAsync("backup", Backup + Path.DirectorySeparatorChar);
        Assert.True(backup.Code == 6, backup.Errors);
        Assert.Contains("the backup lacks 1 attachment", backup.Errors);
        Assert.False(File.Exists(Path.Join(Backup, "recovery.key")));
        await AssertRefusedAsync(2, "exists already", "backup", Backup);

        await using var restored = new HhsPeer { Folder = Backup };
        Assert.Equal("zebras", await restored.Map("notes", Text, isPrivate: true).GetAsync("1"));
        Assert.Equal(app.KeyId, restored.KeyId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Commands_refuse_an_encrypted_folder_and_change_nothing()
    {
        await MigrateAsync();
        // This process has no cipher, but the commands need only the header.
        using (var database = File.OpenHandle(Path.Join(Folder, "device.db"), FileMode.Open, FileAccess.Write))
            RandomAccess.Write(database, StoreHeader.SaltFor([1, 2, 3]), 0);
        string[] before = AllFiles();

        foreach (string[] command in (string[][])[["list"], ["show", "gifts"], ["verify"], ["backup", Backup]])
            await AssertRefusedAsync(4, "is encrypted with HhsPeer.StoreKey", command);

        Assert.Equal(before, AllFiles());
        Assert.False(Path.Exists(Backup));

        string[] AllFiles() => [.. Directory.GetFiles(Folder).Order().Select(file => $"{file} {ContentHash.Of(File.ReadAllBytes(file))}")];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_verify_and_backup_commands_find_a_damaged_entry_in_the_folder_of_a_device()
    {
        await MigrateAsync();
        Assert.Contains("0 are in quarantine", await OutputAsync("verify"));
        Sql("UPDATE block SET texts = zeroblob(length(texts))");
        await AssertRefusedAsync(6, "--accept-loss", "backup", Backup);
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path, "backup*"));
        var verified = await HhsAsync("verify");
        Assert.Equal(6, verified.Code);
        Assert.Contains("let the app sync", verified.Output);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_destroyed_database_page_that_verify_finds_is_repaired_at_the_next_start_of_the_app()
    {
        await MigrateAsync();
        long page = (long)Sql("SELECT rootpage FROM sqlite_master WHERE name = 'block'")!;
        using (var file = File.OpenHandle(Path.Join(Folder, "device.db"), access: FileAccess.Write))
            RandomAccess.Write(file, new byte[SqliteSchema.DevicePageBytes], (page - 1) * SqliteSchema.DevicePageBytes);
        await AssertRefusedAsync(4, "The app repairs it", "verify");
        await MigrateAsync();
        Assert.Contains("Bike", await OutputAsync("show", "gifts"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Commands_refuse_an_unmigrated_device_folder_and_leave_it_unchanged()
    {
        string[] before = Files();
        foreach (string[] command in (string[][])[["list"], ["show", "gifts"], ["verify"], ["backup", Backup]])
            await AssertRefusedAsync(4, "not migrated yet", command);
        Assert.Equal(before, Files());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unsupported_commands_and_HhsNode_refuse_a_device_folder_and_leave_it_unchanged(bool isMigrated)
    {
        if (isMigrated) await MigrateAsync();
        string[] before = Files();
        string[][] commands =
        [
            ["create", "set", "x"], ["add", "x", "y"], ["id"], ["history", "gifts"], ["restore", Path.Join(_root.Path, "server", "store.db")],
            ["import", _root.Write("rows.csv", "a\n1\n")], ["serve", "--listen", "ws://127.0.0.1:0"], ["relay", "--listen", "ws://127.0.0.1:0"],
        ];
        foreach (string[] command in commands) await AssertRefusedAsync(3, "is the folder of an app's HhsPeer", command);
        var refused = await Assert.ThrowsAsync<JournalException>(() => HhsNode.StartAsync(new HhsSettings { DataDirectory = Folder }));
        Assert.Contains("is the folder of an app's HhsPeer", refused.Message);
        await _root.CreateSetAsync("x");
        foreach (string name in (string[])["store.hhs", "attachments.hhs", "device.db", "recovery.key"])
            Assert.Contains("a file of an app's HhsPeer", (await _root.HhsAsync("export", "x", "--archive", Path.Join(Folder, name))).Errors);
        Assert.Equal(before, Files());
    }

    private async Task MigrateAsync()
    {
        await using var app = new HhsPeer { Folder = Folder };
        await app.OpenAsync(TestContext.Current.CancellationToken);
    }

    private object? Sql(string text)
    {
        using var store = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={Path.Join(Folder, "device.db")};Pooling=false");
        store.Open();
        using var command = store.CreateCommand();
        command.CommandText = text;
        return command.ExecuteScalar();
    }

    private Task<HhsProcess.Outcome> HhsAsync(params string[] command) => InProcess.RunAsync([.. command, "--data", Folder]);

    private async Task<string> OutputAsync(params string[] command)
    {
        var outcome = await HhsAsync(command);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return outcome.Output;
    }

    private async Task AssertRefusedAsync(int code, string reason, params string[] command)
    {
        var outcome = await HhsAsync(command);
        Assert.True(outcome.Code == code && outcome.Errors.Contains(reason, StringComparison.Ordinal), $"{command[0]}: {outcome}");
    }

    // Any reader may leave SQLite's empty log and its index.
    private string[] Files() =>
    [
        .. Directory.GetFiles(Folder).Order()
            .Where(file => new FileInfo(file).Length > 0 && !file.EndsWith("-shm", StringComparison.Ordinal))
            .Select(file => $"{Path.GetFileName(file)} {ContentHash.Of(File.ReadAllBytes(file))}"),
    ];

    private static readonly JsonTypeInfo<string> Text = (JsonTypeInfo<string>)JsonSerializerOptions.Default.GetTypeInfo(typeof(string));
}
