using System.Text.Json;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Files;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Files;

/// <summary><c>--file</c>, <c>hhs attachments</c>, <c>hhs fetch</c>, and attachments in archives and syncs.</summary>
public sealed class AttachmentCommandTests : IDisposable
{
    private readonly DataFolder _ann = new(), _bob = new(), _pictures = new();

    [Fact(Timeout = Hang.Test)]
    public async Task Files_can_be_attached_to_records_registers_sets_logs_and_lists_and_are_shown_without_their_encryption_keys()
    {
        string fern = Photo("fern.jpg", 70_000), empty = Photo("empty.txt", 0);
        foreach (string type in (string[])["record", "register", "set", "log", "list"]) await Do(_ann, "create", type, $"a-{type}");
        string[][] writes =
        [
            ["set", "a-record", "fern", "Photo", "--file", fern], ["set", "a-register", "--file", fern], ["add", "a-set", "--file", fern, empty],
            ["add", "a-log", "--file", fern], ["insert", "a-list", "0", "--file", fern, empty],
        ];
        foreach (string[] write in writes)
        {
            string said = await OutputAsync(_ann, write);
            string json = await OutputAsync(_ann, "show", write[1], "--json"), shown = await OutputAsync(_ann, "show", write[1]);
            int key = json.IndexOf("=\",\"name\":\"fern.jpg\"", StringComparison.Ordinal);
            Assert.Contains("(file fern.jpg, 68 KiB)", shown, StringComparison.Ordinal);
            Assert.DoesNotContain(json[(key - 12)..key], said + shown + await OutputAsync(_ann, "log", write[1]), StringComparison.Ordinal);
        }
        Assert.Equal(5, (await _ann.HhsAsync("list", "--json")).Json.Count);
        Assert.Equal(["empty.txt 0", "fern.jpg 70000"], await ListedAsync(_ann, "a-list"));

        await Do(_ann, "remove", "a-set", "--attachment", "fern.jpg");
        await Do(_ann, "clear", "a-register");
        Assert.Equal(2, await FreedAsync(_ann));
        Assert.Equal(["empty.txt 0", "fern.jpg 70000", "fern.jpg 70000", "fern.jpg 70000"], await ListedAsync(_ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Fetching_attachments_replaces_no_file_and_makes_no_copies_when_repeated()
    {
        string first = Photo("fern.jpg", 100);
        await Do(_ann, "create", "log", "album", "--private");
        await Do(_ann, "add", "album", "--file", first);
        byte[] older = File.ReadAllBytes(first);
        await Do(_ann, "add", "album", "--file", Photo("fern.jpg", 100, seed: 2));
        _pictures.Write("fern.jpg", "mine");

        await Fails(_ann, ExitCode.BadInput, "is ambiguous", "fetch", "album", "fern.jpg", "--to", _pictures.Path);
        string id = (await _ann.HhsAsync("attachments", "--json")).Json[0].GetProperty("id").GetString()!;
        await Do(_ann, "fetch", "album", id[..8], "--to", _pictures.Path);
        var all = await _ann.HhsAsync("fetch", "album", "--all", "--to", _pictures.Path, "--json");
        Assert.Equal([false, true], all.Json.Select(line => line.GetProperty("isNew").GetBoolean()));
        string[] saved = [.. Directory.GetFiles(_pictures.Path).Select(file => Convert.ToHexString(File.ReadAllBytes(file))).Order(StringComparer.Ordinal)];
        Assert.Equal(new[] { older, File.ReadAllBytes(first), "mine"u8.ToArray() }.Select(Convert.ToHexString).Order(StringComparer.Ordinal), saved);

        // A stranger is not told that there are none.
        await Do(_ann, "export", "album", "--archive", Path.Combine(_ann.Path, "album.hhs"));
        await Do(_bob, "import", Path.Combine(_ann.Path, "album.hhs"));
        await Fails(_bob, ExitCode.Refused, "has no access", "fetch", "album", "--all");

        // A reference with another key.
        var reference = (await Show(_ann, "album")).GetProperty("records")[0].GetProperty("value");
        await Do(_ann, "create", "register", "forged");
        await Do(_ann, "set", "forged", reference.GetRawText().Replace(reference.GetProperty("key").GetString()!, id, StringComparison.Ordinal), "--json-value");
        await Fails(_ann, ExitCode.Failed, "is broken", "fetch", "forged", "--all");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Invalid_attachment_commands_are_explained_and_leave_no_unused_file_in_the_store()
    {
        string fern = Photo("fern.jpg", 100);
        await Do(_ann, "create", "record", "plants");
        await Do(_ann, "create", "text", "diary");
        await Do(_ann, "create", "list", "slides");
        await Do(_ann, "set", "plants", "fern", "Photo", "--file", fern);
        await Fails(_ann, ExitCode.NotFound, "there is no file", "set", "plants", "fern", "Photo", "--file", fern + "x");
        await Fails(_ann, ExitCode.BadInput, "is a folder", "set", "plants", "fern", "Photo", "--file", _pictures.Path);
        await Fails(_ann, ExitCode.BadInput, "is a pipe", "set", "plants", "fern", "Photo", "--file", "-");
        await Fails(_ann, ExitCode.BadInput, "a value is one file", "set", "plants", "fern", "--file", fern, fern);
        await Fails(_ann, ExitCode.BadInput, "name a property", "set", "plants", "fern", "--file", fern);
        await Fails(_ann, ExitCode.BadInput, "MAP KEY COLUMN --file", "set", "plants", "fern", "Photo", "value", "--file", fern);
        await Fails(_ann, ExitCode.BadInput, "nothing to set", "set", "plants");
        await Fails(_ann, ExitCode.BadInput, "elements of a set or log", "add", "plants", "--file", fern);
        await Fails(_ann, ExitCode.BadInput, "exclude each other", "add", "plants", "--stdin", "--file", fern);
        await Fails(_ann, ExitCode.BadInput, "no index 5", "insert", "slides", "5", "--file", fern);
        Assert.NotEqual(0, (await _ann.HhsAsync("insert", "diary", "0", "--file", fern)).Code);
        await Fails(_ann, ExitCode.BadInput, "one of the two", "fetch", "plants");
        await Fails(_ann, ExitCode.NotFound, "no attachment 'oak.jpg'", "fetch", "plants", "oak.jpg");
        await Fails(_ann, ExitCode.NotFound, "there is no folder", "fetch", "plants", "--all", "--to", Path.Combine(_pictures.Path, "none"));
        await Fails(_ann, ExitCode.BadInput, "leave OBJECT out", "attachments", "plants", "--free");
        Assert.Equal(0, await FreedAsync(_ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_archive_includes_attachments_but_not_another_object_that_a_forged_reference_names()
    {
        string archive = Path.Combine(_ann.Path, "album.hhs"), secret = await _ann.CreateSetAsync("secret");
        await _ann.CreateSetAsync("album");
        await Do(_ann, "add", "album", "--file", Photo("fern.jpg", 140_000));
        await Do(_ann, "add", "album", "--json-element", $$"""{"attachment":"{{secret}}","key":"{{secret}}","name":"bait","size":5}""");

        await Do(_ann, "export", "album", "--archive", archive, "--without-attachments");
        await Do(_bob, "import", archive);
        Assert.Equal(["bait 0", "fern.jpg 0"], await ListedAsync(_bob));
        await Fails(_bob, ExitCode.Network, "Not fetched: fern.jpg (0 B of 137 KiB here)", "fetch", "album", "fern.jpg");

        await Fails(_ann, ExitCode.Ok, "the archive lacks 1 attachment", "export", "album", "--archive", archive, "--accept-loss");
        await Fails(_ann, ExitCode.Failed, "the archive lacks 1 attachment", "export", "album", "--archive", archive);
        var imported = await _bob.HhsAsync("import", archive, "--json");
        Assert.Equal((2, 1), (imported.Json.Count, imported.Json[1].GetProperty("attachments").GetInt32()));
        Assert.Single((await _bob.HhsAsync("list", "--json")).Json);
        await Do(_bob, "fetch", "album", "fern.jpg", "--to", _pictures.Path);
        AssertSaved("fern.jpg");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Archiving_a_store_without_attachments_loads_no_object_into_memory()
    {
        var id = Model.Hashing.ContentHash.Parse(await _ann.CreateSetAsync("album"));
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = _ann.Path });
        Assert.Single((await node.ExportArchiveAsync([id], Path.Combine(_pictures.Path, "album.hhs"))).Objects);
        await node.Objects.ListAsync();   // their actor has started
        Assert.Equal(["sleepers"], node.Actors("objects")!.Children.Select(child => child.Name));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_join_command_transfers_small_attachments_both_ways_and_the_fetch_command_downloads_the_large_ones()
    {
        string id = await _ann.CreateSetAsync("album"), config = _bob.Write("small.conf", $$"""
            hhs.attachments { fetch-max = 100000, free-min = 0 }   # the machine's disk may be nearly full
            hhs.objects.fetch-timeout = {{Hang.Wait.TotalSeconds}}s
            """);
        await using var serving = _ann.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json", "--config", config);
        string address = JsonElement.Parse(await serving.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
        await Do(_ann, "add", "album", "--file", Path.GetRelativePath(".", Photo("fern.jpg", 70_000)), Photo("storm.mp4", 200_000));

        await Do(_bob, "join", id, "--name", "album", "--peer", address, "--until-synced", "--config", config);
        Assert.Equal(["fern.jpg 70000", "storm.mp4 0"], await ListedAsync(_bob));
        await Do(_bob, "fetch", "album", "--all", "--to", _pictures.Path, "--config", config);
        await Do(_bob, "add", "album", "--file", Photo("moss.jpg", 1_000));
        await Eventually.Holds(async () =>
        {
            var joined = await _bob.HhsAsync("join", "album", "--until-synced", "--config", config);   // waits only some seconds for a peer to begin
            return joined.Code == 0 && (await ListedAsync(_ann)).Contains("moss.jpg 1000");
        }, "Ann has Bob's file");
        await Do(_ann, "fetch", "album", "moss.jpg", "--to", _pictures.Path, "--timeout", "1");
        foreach (string name in (string[])["fern.jpg", "storm.mp4", "moss.jpg"]) AssertSaved(name);
    }

    public void Dispose()
    {
        foreach (var folder in (DataFolder[])[_ann, _bob, _pictures]) folder.Dispose();
    }

    private string Photo(string name, int size, int seed = 1)
    {
        byte[] bytes = new byte[size];
        new Random(seed).NextBytes(bytes);
        File.WriteAllBytes(Path.Combine(_ann.Path, name), bytes);
        return Path.Combine(_ann.Path, name);
    }

    private void AssertSaved(string name) =>
        Assert.Equal(File.ReadAllBytes(Path.Combine(_ann.Path, name)), File.ReadAllBytes(Path.Combine(_pictures.Path, name)));

    private static async Task<string> OutputAsync(DataFolder data, params string[] command)
    {
        var outcome = await data.HhsAsync(command);
        Assert.True(outcome.Code == 0, $"{string.Join(' ', command)}: {outcome.Errors}");
        return outcome.Output;
    }

    private static async Task<string[]> ListedAsync(DataFolder data, params string[] of) =>
        [.. (await data.HhsAsync(["attachments", .. of, "--json"])).Json.Select(line => $"{line.GetProperty("name")} {line.GetProperty("here")}")];

    private static async Task<int> FreedAsync(DataFolder data) =>
        (await data.HhsAsync("attachments", "--free", "--json")).Json[0].GetProperty("freed").GetInt32();
}
