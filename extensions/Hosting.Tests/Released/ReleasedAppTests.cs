using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Released;

internal sealed record ReleasedCard(string Title, bool Done, Attachment? Photo = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ReleasedCard))]
internal sealed partial class ReleasedJson : JsonSerializerContext;

/// <summary>The folders of servers and devices, as earlier releases wrote them, show what they showed then.</summary>
/// <remarks>They hold an unsaved write, a rejected write, a file and a private map.</remarks>
public sealed class ReleasedAppTests : IDisposable
{
    private readonly ReleasedFolders _folders = new();
    private readonly List<string> _shown = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folders.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task Server_and_device_stores_of_release_0bc3fe50_open_with_all_data_and_sync()
    {
        await _folders.ExtractAsync("0bc3fe50");
        await using var app = await StartServerAsync();
        var sync = new Uri($"{app.Urls.Single()}/sync");
        var board = app.Services.GetRequiredService<IReplicatedMaps<ReleasedCard>>()["a"];

        await ShowAsync("server", board);
        await using (var offline = _folders.Device("ann", "ann", new(sync, "/nowhere"))) await ShowAsync("ann, offline", Board(offline));
        await ShowSyncedAsync("ann", "ann", sync);
        await ShowSyncedAsync("eve", "eve", sync);
        await ShowSyncedAsync("ann", "new", sync);
        await ShowAsync("server", board);
        await using var alone = new HhsPeer { Folder = _folders.At("alone") };
        await ShowAsync("todos", alone.Map("todos", ReleasedJson.Default.ReleasedCard));
        await ShowAsync("gifts", alone.Map("gifts", ReleasedJson.Default.ReleasedCard, isPrivate: true));
        await app.StopAsync(Cancel);

        Assert.Equal(await _folders.ExpectedAsync(), _shown);
        foreach (string name in (string[])["ann", "eve", "alone"]) AssertMigrated(name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_store_of_release_91a925b3_keeps_its_keys_its_unsaved_and_refused_writes_and_its_partly_fetched_file()
    {
        await _folders.ExtractAsync("91a925b3");
        await using var app = await StartServerAsync();
        var sync = new Uri($"{app.Urls.Single()}/sync");
        Attachment photo;
        await using (var offline = _folders.Device("ann", "ann", new(sync, "/nowhere")))
        {
            photo = (await Board(offline).GetAsync("fern"))!.Photo!;
            var state = await offline.SyncStatesAsync("boards/a", Cancel).FirstAsync(Cancel);
            string[] shown = [$"{offline.KeyId}", $"{state.Unsaved} unsaved", $"{await offline.Attachments.StatusAsync(photo, Cancel)}"];
            Assert.Equal(await _folders.ExpectedAsync(), shown);
            var refused = Assert.Single(await offline.RejectedAsync("boards/a", ReleasedJson.Default.ReleasedCard, Cancel));
            Assert.Equal(("rude", "Be polite."), (refused.Item!.Title, refused.Reason));
            Assert.Equal(new("Bike", true), await offline.Map("gifts", ReleasedJson.Default.ReleasedCard, isPrivate: true).GetAsync("bike"));
            Assert.NotNull(await offline.Devices.WordsAsync(Cancel));
        }
        AssertMigrated("ann");

        await using var ann = _folders.Device("ann", "ann", sync);
        await ann.SyncStatesAsync("boards/a", Cancel).FirstAsync(state => state is { Status: SyncStatus.Online, Unsaved: 0 }, Cancel);
        var saved = await app.Services.GetRequiredService<IReplicatedMaps<ReleasedCard>>()["a"].ToDictionaryAsync();
        Assert.Equal(["after", "fern", "unsaved"], saved.Keys.Order());
        Assert.Equal(new byte[70_000], await File.ReadAllBytesAsync(await ann.Attachments.SaveAsync(photo, _folders.At(""), cancel: Cancel), Cancel));
        await app.StopAsync(Cancel);
    }

    private void AssertMigrated(string name)
    {
        Assert.True(File.Exists(Path.Join(_folders.At(name), "device.db")));
        Assert.False(File.Exists(Path.Join(_folders.At(name), "attachments.hhs")));
    }

    private Task<WebApplication> StartServerAsync() => _folders.StartServerAsync(
        hhs => hhs.AddMaps<ReleasedCard>("boards").AddLists<string>("steps").AddLogs<string>("chats").AddTexts("notes"),
        (user, _) => user.Identity!.Name == "ann" ? Access.Write : Access.Read);

    private async Task ShowSyncedAsync(string user, string name, Uri server)
    {
        await using var peer = _folders.Device(user, name, server);
        await Board(peer).CountAsync();
        _shown.Add($"{name} synced: {await peer.SyncAsync(Hang.Wait, Cancel)}");
        var state = await peer.SyncStatesAsync("boards/a", Cancel)
            .FirstAsync(now => now.Unsaved == 0 && (user == "ann" || now.Rejected.Count > 0), Cancel);
        _shown.Add($"{name}: {state.Access}, {state.Rejected.Count} rejected");
        await ShowAsync(name, Board(peer));

        using var photo = new StreamReader(await peer.Attachments.OpenAsync((await Board(peer).GetAsync("fern"))!.Photo!));
        _shown.Add($"{name}: a file of {(await photo.ReadToEndAsync(Cancel)).Length}");

        var steps = peer.List("steps/a", ReleasedJson.Default.String);
        var chat = peer.Log("chats/a", ReleasedJson.Default.String);
        var notes = await peer.TextAsync("notes/a");
        await steps.ToListAsync();
        await chat.CountAsync();
        await peer.SyncAsync(Hang.Wait, Cancel);
        _shown.Add($"{name}: {(await steps.ToListAsync()).Count} steps, {await chat.CountAsync()} messages, {await notes.TextAsync()}");
    }

    private async Task ShowAsync(string label, IReplicatedMap<ReleasedCard> map)
    {
        var items = (await map.ToDictionaryAsync()).OrderBy(item => item.Key, StringComparer.Ordinal);
        _shown.Add($"{label}: {string.Join("; ", items.Select(item => $"{item.Key} = {item.Value.Title}, {item.Value.Done}"))}");
    }

    private static IReplicatedMap<ReleasedCard> Board(HhsPeer peer) => peer.Map("boards/a", ReleasedJson.Default.ReleasedCard);
}
