using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;

namespace Hhs.Peer.Tests.App;

/// <summary>An app's peer, with a real disk and a real relay.</summary>
public sealed class HhsPeerTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_writes_keep_their_order_while_the_store_opens()
    {
        var app = Start("ann");
        var (log, list, numbers) = (app.Log("log", TodoJson.Default.Int32), app.List("list", TodoJson.Default.Int32), Enumerable.Range(0, 40).ToArray());
        await Task.WhenAll([.. numbers.Select(number => log.AppendAsync(number)), .. numbers.Select(number => (Task)list.AddAsync(number))]);
        await app.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => app.Map("late", TodoJson.Default.Todo).CountAsync());

        app = Start("ann");
        Assert.Equal(numbers, (await app.Log("log", TodoJson.Default.Int32).ReadAsync()).Select(one => one.Item));
        Assert.Equal(numbers, (await app.List("list", TodoJson.Default.Int32).ToListAsync()).Select(one => one.Item));
        Assert.Empty(Warnings);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_recovery_phrase_restores_an_encrypted_map_and_its_photo_from_a_relay_on_a_new_device()
    {
        var relay = await RelayAsync();
        var phone = Start("phone", relay);
        byte[] bytes = [.. Enumerable.Range(0, 200_000).Select(i => (byte)i)];
        var photo = await phone.Attachments.AddAsync(new MemoryStream(bytes), "fern.jpg");
        await phone.Map("todos", TodoJson.Default.Todo, isPrivate: true).PutAsync("fern", new("water", Photo: photo));
        string words = (await phone.Devices.WordsAsync())!;
        Assert.True(await phone.SyncAsync(Hang.Wait, Cancel));
        await phone.DisposeAsync();

        var laptop = Start("laptop", relay);
        await laptop.Devices.AddAsync(words, Cancel);
        var fern = await laptop.Map("todos", TodoJson.Default.Todo, isPrivate: true).GetAsync("fern");
        Assert.Equal(bytes, await File.ReadAllBytesAsync(await laptop.Attachments.SaveAsync(fern!.Photo!, FolderOf("laptop")), Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SyncAsync_gets_new_changes_although_the_old_connection_has_died_silently()
    {
        var relay = await RelayAsync();
        var (ann, lines) = (Start("ann", relay), new List<Line>());
        var bob = Ended(new HhsPeer { Folder = FolderOf("bob"), Connect = ConnectAsync });
        var (hers, his) = (ann.Map("todos", TodoJson.Default.Todo), bob.Map("todos", TodoJson.Default.Todo));
        await his.JoinAsync(await hers.InviteAsync());
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        lock (lines) lines.ForEach(line => line.IsDead = true);

        await hers.PutAsync("bread", new("bread"));
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        Assert.Equal(1, await his.CountAsync());

        async Task<IFrameTransport> ConnectAsync(Uri address)
        {
            var line = new Line(await WebSocketFrames.ConnectAsync(address));
            lock (lines) lines.Add(line);
            return line;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SyncAsync_returns_false_and_Connections_shows_the_reason_if_no_peer_is_reachable()
    {
        Assert.False(await Start("alone").SyncAsync(Hang.Wait, Cancel));
        var app = Ended(new HhsPeer
        {
            Folder = FolderOf("cut off"), Peers = [$"{(await RelayAsync()).Address()}"], Connect = _ => throw new IOException("no network"),
        });
        Assert.False(await app.SyncAsync(TimeSpan.FromMilliseconds(200), Cancel));
        await Eventually.Holds(() => app.Connections is [{ Trouble: { } why }] && why.Contains("no network", StringComparison.Ordinal), "the reason is told");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unusable_folder_is_refused_with_the_cause_and_a_locked_folder_opens_once_it_is_free()
    {
        var (first, second) = (Start("one"), Start("one"));
        await first.Map("todos", TodoJson.Default.Todo).PutAsync("bread", new("bread"));
        var todos = second.Map("todos", TodoJson.Default.Todo);
        Assert.Equal(JournalFault.Locked, (await Assert.ThrowsAsync<JournalException>(() => todos.CountAsync())).Fault);
        await first.DisposeAsync();
        Assert.Equal(1, await todos.CountAsync());

        await File.WriteAllTextAsync(FolderOf("file"), "", Cancel);
        Assert.Contains("cannot be written", Refusal("file/below"), StringComparison.Ordinal);
        await (await HhsNode.StartAsync(new() { DataDirectory = FolderOf("node") })).DisposeAsync();
        Assert.Contains("folder of a node", Refusal("node"), StringComparison.Ordinal);
        Directory.CreateDirectory(FolderOf("other"));
        await File.WriteAllTextAsync(FolderOf("other/store.hhs"), "The notes of somebody else, which must stay.", Cancel);
        Assert.Contains("not a store of this program", Refusal("other"), StringComparison.Ordinal);
        Assert.EndsWith("must stay.", await File.ReadAllTextAsync(FolderOf("other/store.hhs"), Cancel), StringComparison.Ordinal);

        string Refusal(string folder) => Assert.Throws<JournalException>(() => Start(folder).KeyId).Message;
    }

    /// <summary>A connection that can go silent without ending.</summary>
    private sealed class Line(IFrameTransport frames) : IFrameTransport
    {
        public volatile bool IsDead;

        public Task SendAsync(ReadOnlyMemory<byte> frame) => IsDead ? Task.CompletedTask : frames.SendAsync(frame);

        public async Task<byte[]?> ReceiveAsync()
        {
            while (await frames.ReceiveAsync() is { } frame) if (!IsDead) return frame;
            return null;
        }

        public void Close(string why) => frames.Close(why);
    }
}
