using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Samples.Devices;

/// <summary>The sample of docs/platforms/devices.md.</summary>
public sealed class DeviceSample : Hhs.Peer.Tests.App.Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_list_is_shown_and_synced()
    {
        var node = await RelayAsync();
        var (folder, relay) = (FolderOf("app"), $"{node.Address()}");
        await using var hhs = new HhsPeer { Folder = folder, Peers = [relay] };   // relay is "KEYID@wss://relay.example"
        var todos = hhs.Map("todos", AppJson.Default.Todo);                       // returns at once
        await todos.AddAsync(new("bread", false));                                // returns when it is on the disk

        using LiveList<Todo> rows = todos.Live(todo => todo.Text);                // a view's ItemsSource
        bool isSynced = await hhs.SyncAsync(TimeSpan.FromSeconds(25));

        await rows.Loaded;
        Assert.Equal("bread", Assert.Single(rows).Item.Text);
        Assert.True(isSynced || await hhs.SyncAsync(Hang.Wait, Cancel));   // a busy machine may take longer
        Assert.Empty(await node.Objects.ListAsync(Cancel));

        await todos.WhenSyncedAsync(Cancel);
        Assert.True(await hhs.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(2, (await node.Objects.ListAsync(Cancel)).Single().Entries);
    }
}

record Todo(string Text, bool Done);
[JsonSerializable(typeof(Todo))] partial class AppJson : JsonSerializerContext;
