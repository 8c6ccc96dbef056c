using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Replicas;
using Microsoft.Data.Sqlite;

namespace Hhs.Peer.Tests.App;

/// <summary>An app whose database has wrong bytes.</summary>
public sealed class StoreDamageTests : Apps
{
    private string Database => FolderOf("ann/device.db");

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Damage_is_reported_and_the_lost_items_are_downloaded_again_from_a_relay(bool isPrivate)
    {
        var relay = await FillAsync(isPrivate);
        DamageLongestPayload();

        await using (var offline = Start("ann"))
        {
            var todos = Todos(offline, isPrivate);
            Assert.Equal(["bread"], (await todos.ToDictionaryAsync()).Keys);
            Assert.Equal(2, (await (await todos.RecordAsync()).Object.StatusAsync(Cancel)).MissingEntries);
            await WarnedAsync("device.db is damaged. Missing changes: 2.");
            await todos.PutAsync("milk", new("milk"));
        }

        await AssertHealsAsync(relay, 4, isPrivate);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sync_that_finds_damage_in_an_unused_encrypted_map_fetches_the_lost_items()
    {
        var relay = await FillAsync(isPrivate: true);
        DamageLongestPayload();

        await AssertHealsAsync(relay, 3, isPrivate: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_live_list_that_meets_damage_while_connected_gets_all_items_without_a_restart()
    {
        var relay = await FillAsync();
        DamageLongestPayload();
        var app = Start("ann", relay);
        await Todos(app).RecordAsync();
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));

        await UiThread.RunAsync(async () =>
        {
            using var rows = Todos(app).Live();
            await rows.Loaded;
            await Eventually.Holds(() => rows.Count == 3 || rows.Error is not null, "the items are back");
            Assert.Null(rows.Error);
        });
        await WarnedAsync("Missing changes: 2.");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_whose_first_entry_is_damaged_is_downloaded_again_from_a_relay()
    {
        var relay = await FillAsync();
        Sql("UPDATE payload SET checksum = checksum + 1 WHERE place = (SELECT MIN(place) FROM payload)");

        await using (var offline = Start("ann")) await Assert.ThrowsAsync<ObjectNotHereException>(() => Todos(offline).ToDictionaryAsync());

        await AssertHealsAsync(relay, 3);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_damaged_attachment_is_downloaded_again_without_a_restart()
    {
        var (relay, bytes) = (await RelayAsync(), RandomNumberGenerator.GetBytes(1_000_000));
        var app = Start("ann", relay);
        var photo = await app.Attachments.AddAsync(new MemoryStream(bytes), "fern.jpg");
        await Todos(app).PutAsync("fern", new("fern", Photo: photo));
        await Todos(app).WhenSyncedAsync(Cancel);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await app.DisposeAsync();
        Sql("UPDATE block SET texts = zeroblob(length(texts)) WHERE place = (SELECT MAX(place) FROM block)");

        app = Start("ann", relay);
        // The read that finds the damage fails, unless the background work has found it first.
        var failure = await Record.ExceptionAsync(() => app.Attachments.SaveAsync(photo, FolderOf("")));
        Assert.True(failure is null or JournalException { Fault: JournalFault.DamagedRecord }, $"{failure}");
        string saved = await app.Attachments.SaveAsync(photo, FolderOf(""));

        Assert.Equal(bytes, await File.ReadAllBytesAsync(saved, Cancel));
        await WarnedAsync("is damaged");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_damaged_device_identity_key_is_reported_and_unencrypted_items_stay_readable()
    {
        await FillAsync();
        Sql($"UPDATE setting SET value = zeroblob(length(value)) WHERE name = '{StoreKeys.Identity}'");

        Assert.Equal(3, await Todos(Start("ann")).CountAsync());
        await WarnedAsync("key is lost");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("payload")]
    [InlineData("entry")]
    [InlineData("entry_name")]
    [InlineData("quarantine")]
    public async Task A_corrupt_database_page_is_repaired_at_the_next_start_and_the_device_keeps_its_key(string table)
    {
        var relay = await FillAsync();
        var app = Start("ann");
        var key = app.KeyId;
        await app.DisposeAsync();
        DestroyPageAt(FirstPageOf(table));

        await using (app = Start("ann"))
        {
            // The start itself may read the page, and then repairs it at once.
            if (await Record.ExceptionAsync(() => Todos(app).ToDictionaryAsync()) is { } failure)
                Assert.Contains("repaired when the app starts again", failure.Message, StringComparison.Ordinal);
        }
        await using (app = Start("ann")) Assert.Equal(table is "payload" or "entry", app.Opened.Journal.Quarantine.Count > 0);
        await WarnedAsync("was rebuilt");
        await AssertHealsAsync(relay, 3);

        app = Start("ann");
        Assert.Equal(key, app.KeyId);
        Assert.True(File.Exists(Database + ".damaged"));
        ((IReplacingJournal)app.Opened.Journal).Scrub();
        Assert.Empty(Directory.GetFiles(FolderOf("ann"), "*.damaged*"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_repair_keeps_the_settings_before_and_after_a_corrupt_database_page()
    {
        await using (var app = Start("ann"))
        {
            foreach (char name in "abcdefghijklmnopqrstuvwxyz") app.Opened.Journal.PutSetting($"test/{name}", Enumerable.Repeat((byte)name, 900).ToArray());
        }
        Sql("VACUUM");   // This leaves one copy of each value in the file.
        long offset = (await File.ReadAllBytesAsync(Database, Cancel)).AsSpan().IndexOf("test/mmmm"u8);
        DestroyPageAt(offset - (offset % (long)Sql("PRAGMA page_size")!));

        await using (var app = Start("ann")) _ = Record.Exception(() => app.Opened.Journal.Settings("test/"));

        string[] names = [.. Start("ann").Opened.Journal.Settings("test/").Select(setting => setting.Key)];
        Assert.DoesNotContain("test/m", names);
        Assert.Equal(("test/a", "test/z"), (names[0], names[^1]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_stream_ends_with_an_error_when_entries_that_it_has_shown_turn_out_to_be_damaged()
    {
        await FillAsync();
        var app = Start("ann");
        await using var changes = Todos(app).ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync());

        DamageLongestPayload();
        app.Opened.Journal.VerifyAll();

        var ended = await Assert.ThrowsAsync<HhsException>(async () =>
        {
            while (true) Assert.True(await changes.MoveNextAsync());
        });
        Assert.Contains("the store is damaged", ended.Message, StringComparison.Ordinal);
        Assert.Equal(1, await Todos(app).CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_damaged_index_of_entries_is_rebuilt_without_a_loss()
    {
        await FillAsync();
        Sql("UPDATE entry_name SET prefix = prefix + 1 WHERE place = (SELECT MAX(place) FROM entry_name)");

        await using (var app = Start("ann")) await Assert.ThrowsAsync<JournalException>(() => Todos(app).ToDictionaryAsync());

        Assert.Equal(3, (await Todos(Start("ann")).ToDictionaryAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_damaged_index_of_settings_does_not_hide_a_collection()
    {
        await FillAsync();
        byte[] bytes = await File.ReadAllBytesAsync(Database, Cancel);
        int page = (int)FirstPageOf("sqlite_autoindex_setting_1");
        bytes[page + bytes.AsSpan(page).IndexOf("todos"u8)] ^= 1;
        await File.WriteAllBytesAsync(Database, bytes, Cancel);

        Assert.Equal(3, await Todos(Start("ann")).CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_damage_warning_stops_after_a_sync_even_if_the_hash_of_an_entry_was_damaged()
    {
        var relay = await FillAsync();
        Sql("UPDATE entry SET hash = randomblob(32) WHERE place = (SELECT MAX(place) - 1 FROM entry)");

        await using (var offline = Start("ann")) Assert.Equal(1, await Todos(offline).CountAsync());

        await AssertHealsAsync(relay, 3);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_repair_that_crashed_between_its_file_renames_is_finished_at_the_next_start()
    {
        await FillAsync();
        File.Copy(Database, Database + ".repaired");
        File.Move(Database, Database + ".damaged");

        Assert.Equal(3, await Todos(Start("ann")).CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_database_beyond_repair_is_refused_and_left_as_it_is()
    {
        await FillAsync();
        DestroyPageAt(FirstPageOf("object"));
        byte[] before = await File.ReadAllBytesAsync(Database, Cancel);

        var refused = await Assert.ThrowsAsync<JournalException>(() => Start("ann").OpenAsync(Cancel));

        Assert.Contains("device.db is damaged, and cannot be repaired", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(Database, Cancel));
    }

    private static IReplicatedMap<Todo> Todos(HhsPeer app, bool isPrivate = false) => app.Map("todos", TodoJson.Default.Todo, isPrivate);

    private Task WarnedAsync(string text) => Eventually.Holds(() => Warnings.Any(warning => warning.Contains(text, StringComparison.Ordinal)), text);

    private async Task<HhsNode> FillAsync(bool isPrivate = false)
    {
        var relay = await RelayAsync();
        await using var app = Start("ann", relay);
        var todos = Todos(app, isPrivate);
        await todos.PutAsync("bread", new("bread"));
        await todos.WhenSyncedAsync(Cancel);
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        await todos.PutAsync("long", new(RandomNumberGenerator.GetHexString(8_000)));
        await todos.PutAsync("tea", new("tea"));
        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));
        return relay;
    }

    private async Task AssertHealsAsync(HhsNode relay, int count, bool isPrivate = false)
    {
        await using (var online = Start("ann", relay)) Assert.True(await online.SyncAsync(Hang.Wait, Cancel));
        var warnings = new List<string>();
        await using var offline = new HhsPeer { Folder = FolderOf("ann"), Warn = warnings.Add };
        Assert.Equal(count, (await Todos(offline, isPrivate).ToDictionaryAsync()).Count);
        Assert.Empty(warnings);
    }

    private void DamageLongestPayload() =>
        Sql("UPDATE payload SET body = zeroblob(length(body)) WHERE length(body) = (SELECT MAX(length(body)) FROM payload)");

    private long FirstPageOf(string table) => (long)Sql($"SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size WHERE name = '{table}'")!;

    private void DestroyPageAt(long offset)
    {
        using var file = File.OpenHandle(Database, FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, new byte[512], offset);
    }

    private object? Sql(string statement)
    {
        using var connection = new SqliteConnection($"Data Source={Database};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(statement, connection);
        return command.ExecuteScalar();
    }
}
