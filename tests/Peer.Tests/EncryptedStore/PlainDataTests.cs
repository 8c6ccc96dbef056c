using System.Text;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.EncryptedStore;

/// <summary>Searches the bytes of an app's files. Each test also runs without a key, to show that the search finds the secrets then.</summary>
[Trait("Category", "Long")]
public sealed class PlainDataTests : KeyedApps
{
    private readonly SecretSearch _search = new();

    public PlainDataTests()
    {
        _search.Add("text", Canary);
        _search.Add("schema", "CREATE TABLE payload");
        _search.Add("store key", Convert.FromHexString(Key));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Only_a_store_without_a_key_shows_secrets_after_transfers_and_a_kill(bool hasKey)
    {
        var relay = await RelayAsync();
        var bob = Start("bob", relay);
        var shared = bob.Map("shared", TodoJson.Default.Todo);
        await shared.PutAsync("photo", new(Canary, Photo: await bob.Attachments.AddAsync(new MemoryStream(Encoding.UTF8.GetBytes(Canary)), Canary)));
        string invitation = await shared.InviteAsync();
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));

        var app = await FillAsync(KeyIf(hasKey), $"{relay.Address()}");
        Assert.Equal(Canary, await app.AskAsync($"upload\t{Canary}\tseekable"));
        Assert.Equal(Canary, await app.AskAsync($"upload\t{Canary}\tunseekable"));
        Assert.Equal(Canary, await app.AskAsync($"download\t{invitation}"));
        await AddStoredSecretsAsync(app);
        await app.KillAsync();
        AssertFound(hasKey, "text in device.db", "device key in device.db", "block in device.db", "schema in device.db");

        app = Run();
        Assert.Equal("opened", await OpenAsync(app, KeyIf(hasKey)));
        Assert.Equal("22 and 1", await app.AskAsync("read"));
        Assert.False(File.Exists(Database + ".damaged"));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Only_a_store_without_a_key_shows_secrets_after_erasing_rewriting_and_a_repair(bool hasKey)
    {
        var app = await FillAsync(KeyIf(hasKey));
        await app.AskAsync($"upload\t{Canary}\tseekable");
        await AddStoredSecretsAsync(app);
        string id = await app.AskAsync("id");
        await app.AskAsync("close");

        Assert.Equal("erased", await app.AskAsync("erase"));
        Assert.Equal("rewritten", await app.AskAsync($"vacuum\t{Database}.copy"));
        ChangeDatabase(bytes => bytes[80] ^= 1);
        await File.WriteAllBytesAsync(Database + ".needs-repair", [], Cancel);
        Assert.Equal("opened", await OpenAsync(app, KeyIf(hasKey)));
        Assert.Equal(id, await app.AskAsync("id"));
        Assert.True(File.Exists(Database + ".damaged"));
        await app.KillAsync();

        AssertFound(hasKey, "device key in device.db", "device key in device.db.copy", "device key in device.db.damaged", "text in device.db.damaged");
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Only_a_store_without_a_key_shows_secrets_on_a_full_disk(bool hasKey)
    {
        Directory.CreateDirectory(Folder);
        bool isMounted = OperatingSystem.IsLinux() && (await AppProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", Folder)).Code == 0;
        Assert.SkipUnless(isMounted, "no right to mount a disk");
        try
        {
            var app = await FillAsync(KeyIf(hasKey));
            await AddStoredSecretsAsync(app);
            string answer = Canary;
            while (answer == Canary) answer = await app.AskAsync($"upload\t{Canary}\tseekable");
            Assert.Contains("disk is full", answer, StringComparison.Ordinal);
            await app.KillAsync();
            AssertFound(hasKey, "text in device.db", "device key in device.db");

            app = Run();
            Assert.Equal("opened", await OpenAsync(app, KeyIf(hasKey)));
            Assert.Equal("21 and 1", await app.AskAsync("read"));
        }
        finally
        {
            await AppProcess.RunAsync("umount", "--lazy", Folder);
        }
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Only_a_connection_without_a_key_sorts_in_an_unlinked_file(bool hasKey)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux shows unlinked files");
        var app = await FillAsync(KeyIf(hasKey));
        await app.AskAsync($"fill\t{Canary}\t100");
        await app.AskAsync("close");

        await PauseAndKeepUnlinkedFilesAsync(app, "spill");

        AssertFound(hasKey, "text in unlinked-0");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_unlinked_copy_of_an_upload_that_cannot_seek_has_no_plain_data()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux shows unlinked files");
        var app = await FillAsync(Key);

        await PauseAndKeepUnlinkedFilesAsync(app, $"upload\t{Canary}\tpaused");

        Assert.True(new FileInfo(Path.Join(TempFolder, "unlinked-0")).Length > 200_000);
        AssertFound(hasKey: true);
    }

    private static string KeyIf(bool hasKey) => hasKey ? Key : "";

    // Compression and the encryption of attachments hide a text from the search. So it also looks for such bytes as they are stored.
    private async Task AddStoredSecretsAsync(AppProcess app)
    {
        foreach (string[] sample in (await app.AskAsync("samples")).Split(',').Select(text => text.Split('=')))
            _search.Add(sample[0], Convert.FromHexString(sample[1]));
    }

    // Copies the process's open, unlinked files into the temporary folder, and kills it. The runtime's own have no name in a folder.
    private async Task PauseAndKeepUnlinkedFilesAsync(AppProcess app, string command)
    {
        string id = await app.AskAsync("pid");
        Assert.Equal("paused", await app.AskAsync(command));
        var unlinked = new DirectoryInfo($"/proc/{id}/fd").EnumerateFileSystemInfos().Where(handle => IsUnlinkedFile(handle.LinkTarget ?? ""));
        // .NET would refuse to read a file that the process has locked.
        foreach (var (number, handle) in unlinked.Index())
            Assert.Equal((0, ""), await AppProcess.RunAsync("cp", handle.FullName, Path.Join(TempFolder, $"unlinked-{number}")));
        await app.KillAsync();

        static bool IsUnlinkedFile(string target) =>
            target.EndsWith(" (deleted)", StringComparison.Ordinal) && !target.StartsWith("/memfd:", StringComparison.Ordinal);
    }

    private void AssertFound(bool hasKey, params string[] withoutKey)
    {
        var found = _search.FindIn(Folder, TempFolder);
        if (hasKey) Assert.Empty(found);
        // The time of the last checkpoint decides whether a page is in the database or in its log.
        else Assert.Empty(withoutKey.Except(found.Select(line => line.Replace("-wal", "", StringComparison.Ordinal))));
    }
}
