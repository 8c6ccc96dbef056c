using System.Net;
using System.Net.Sockets;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Peer.Tests.App;
using Hhs.Peer.Tests.Store;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.Snapshots;

/// <summary>Nodes, apps and pages save the snapshot of a private object in their real stores, and use it at the next start.</summary>
[Trait("Category", "Long")]
public sealed class SnapshotHostTests : Apps
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private ContentHash _id;
    private int _notes;

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task An_idle_record_is_saved_and_its_next_start_decrypts_almost_nothing(bool isPage)
    {
        await using (var peer = await CreateAsync(isPage))
        {
            await Eventually.Holds(() => Task.FromResult(SnapshotIn(peer.Journal) is not null), "the snapshot is saved");
        }
        await using var next = StartPeer(isPage);
        Assert.InRange(await CountDecryptionsAsync(next), 1, 19);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task Closing_saves_a_new_snapshot_only_after_enough_entries(bool isPage)
    {
        await (await CreateAsync(isPage)).DisposeAsync();
        List<byte[]?> atStart = [];
        foreach (int notes in (int[])[3, 20, 0])
        {
            await using var peer = StartPeer(isPage);
            atStart.Add(SnapshotIn(peer.Journal));
            await WriteAsync(await peer.FollowAsync(_id), notes);
        }
        Assert.NotNull(atStart[0]);
        Assert.Equal(atStart[0], atStart[1]);
        Assert.NotEqual(atStart[1], atStart[2]);
        Assert.Equal(isPage ? 0 : 1, Files.Length);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_damaged_snapshot_is_replaced_without_a_report_of_damage(bool isPage)
    {
        await (await CreateAsync(isPage)).DisposeAsync();
        using (var store = OpenStore(isPage)) store.Persistent!.Snapshots!.Write(_id, SnapshotIn(store)![..^1]);
        await using (var peer = StartPeer(isPage))
        {
            Assert.True(await CountDecryptionsAsync(peer) >= _notes);
            Assert.Empty(peer.Journal.Quarantine);
        }
        await using var next = StartPeer(isPage);
        Assert.InRange(await CountDecryptionsAsync(next), 1, 19);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_snapshot_that_is_newer_than_a_restored_log_is_discarded()
    {
        await (await CreateAsync(isPage: true)).DisposeAsync();
        var (backup, notes) = (File.ReadAllBytes(StorePath), _notes);
        await using (var peer = StartPeer(isPage: true)) await WriteAsync(await peer.FollowAsync(_id), 20);
        byte[] newer;
        using (var store = OpenStore(isPage: true)) newer = SnapshotIn(store)!;
        File.WriteAllBytes(StorePath, backup);
        using (var store = OpenStore(isPage: true)) store.Persistent!.Snapshots!.Write(_id, newer);

        _notes = notes;
        await using var restored = StartPeer(isPage: true);
        Assert.True(await CountDecryptionsAsync(restored) >= notes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_snapshot_is_saved_while_an_entry_is_not_durable()
    {
        await (await CreateAsync(isPage: true)).DisposeAsync();
        await using var peer = StartPeer(isPage: true);
        byte[]? before = SnapshotIn(peer.Journal);
        Assert.Equal(before, await peer.Loop.GetAsync(() =>
        {
            var machine = (ObjectMachine)peer.Replicas.GetOrOpen(_id).Machine;
            for (int i = 0; i < 20; i++) machine.Submit(new ObjectProtocol.Apply(NextNote()), new TaskCompletionSource<object>());
            Assert.True(machine.Local.HasUnstored);
            machine.Snapshots.SaveBeforeClosing();
            return SnapshotIn(peer.Journal);
        }));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_snapshot_is_deleted_with_its_object(bool isPage)
    {
        await (await CreateAsync(isPage)).DisposeAsync();
        await using (var peer = StartPeer(isPage))
        {
            Assert.NotNull(SnapshotIn(peer.Journal));
            await WriteAsync(await peer.FollowAsync(_id), 20);
            await peer.DropAsync(_id);
        }
        Assert.Empty(Files);
        using var store = OpenStore(isPage);
        Assert.Null(SnapshotIn(store));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_snapshot_is_deleted_by_the_commit_of_a_wipe_which_keeps_the_first_entry(bool isPage)
    {
        await (await CreateAsync(isPage)).DisposeAsync();
        using (var store = OpenStore(isPage))
        {
            Assert.NotNull(SnapshotIn(store));
            var removed = store.ReadIndex(_id).Skip(1).Select(entry => entry.Header.Hash).ToHashSet();
            store.Replacing.Replace(new(_id, removed, [], [(StoreKeys.Index + _id, null)]));
        }
        Assert.Empty(Files);
        using var reopened = OpenStore(isPage);
        Assert.Null(SnapshotIn(reopened));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_at_its_own_size_limit_keeps_its_snapshots()
    {
        await (await CreateAsync(isPage: false)).DisposeAsync();
        using IJournal store = SqliteJournal.Open(StorePath, bytesMax: 1 << 20);
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => store.PutSetting("large", new byte[2 << 20])).Fault);
        Assert.NotNull(SnapshotIn(store));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_snapshot_that_found_no_room_is_tried_again_at_closing()
    {
        var file = new MemoryFile { HasSpareRoom = false };
        await using (var peer = StartPeer(new FileJournal(file)))
        {
            await WriteAsync(await peer.CreateAsync(Create, isPrivate: true), FirstNotes);
            await peer.Loop.InvokeAsync(() =>
            {
                peer.Replicas.Commit();
                var machine = (ObjectMachine)peer.Replicas.GetOrOpen(_id).Machine;
                for (int tick = 0; tick < 100; tick++) machine.Snapshots.OnTimer();
                Assert.Null(SnapshotIn(peer.Journal));
                file.HasSpareRoom = true;
            });
        }
        using var store = new FileJournal(file);
        Assert.NotNull(SnapshotIn(store));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_lacks_its_salt_and_is_deleted_at_the_next_start_once_its_setting_is_gone()
    {
        await (await CreateAsync(isPage: false)).DisposeAsync();
        using (var store = OpenStore(isPage: false))
        {
            Assert.True(store.TryGetSetting(StoreKeys.Index + _id, out var salt));
            Assert.Equal(-1, File.ReadAllBytes(Assert.Single(Files)).AsSpan().IndexOf(salt.Span));
            store.PutSetting(StoreKeys.Index + _id, null);
        }
        string usersCopy = StorePath + ".snapshot-monday";
        File.WriteAllText(usersCopy, "");
        OpenStore(isPage: false).Dispose();
        Assert.Equal([usersCopy], Files);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_saves_when_idle_and_when_it_stops()
    {
        await using (var node = await HhsNode.StartAsync(new() { DataDirectory = FolderOf("ann"), Identity = _identity }, null, Cancel))
        {
            var record = await node.Objects.CreateAsync(new ObjectsProtocol.Create(Create) { IsPrivate = true }, Cancel);
            await WriteAsync(record, SnapshotPolicy.Default.IdleEntriesMin);
            await Eventually.Holds(() => Task.FromResult(Files.Length == 1), "the snapshot is saved");
            await WriteAsync(record, 30);
        }
        await using var command = StartPeer(isPage: false);
        Assert.InRange(await CountDecryptionsAsync(command), 1, 19);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_saves_the_snapshot_of_a_private_map_and_a_sign_out_deletes_it()
    {
        var items = Enumerable.Range(0, SnapshotPolicy.Default.IdleEntriesMin).ToDictionary(i => $"{i}", i => new Todo($"{i}"));
        await using (var first = Start("ann"))
        {
            var todos = first.Map<Todo>("todos", isPrivate: true);
            await Task.WhenAll(items.Select(item => todos.PutAsync(item.Key, item.Value, Cancel)));
        }
        Assert.Single(Files);
        await using (var next = Start("ann")) Assert.Equal(items, await next.Map<Todo>("todos", isPrivate: true).ToDictionaryAsync(Cancel));

        using var silentServer = new TcpListener(IPAddress.Loopback, 0);
        silentServer.Start();
        var app = Ended(new HhsPeer { Folder = FolderOf("ann"), Server = new($"http://{silentServer.LocalEndpoint}/sync"), Warn = Warnings.Enqueue });
        await app.SignOutAsync(lose: true);
        Assert.Empty(Files);
    }

    private string StorePath => Path.Join(Directory.CreateDirectory(FolderOf("ann")).FullName, JournalStore.FileName);

    private string[] Files => Directory.GetFiles(FolderOf("ann"), "*.snapshot-*");

    private byte[]? SnapshotIn(IJournal store) => store.Persistent!.Snapshots!.Read(_id);

    private IJournal OpenStore(bool isPage) => isPage ? new FileJournal(new DiskFile(StorePath)) : SqliteJournal.Open(StorePath);

    private LoopPeer StartPeer(bool isPage) => StartPeer(OpenStore(isPage));

    private LoopPeer StartPeer(IJournal store) => new(store, WebSocketFrames.ConnectAsync, environment: PeerEnvironment.Default with
    {
        Identity = _identity,
        IsOffline = true,
        Snapshots = SnapshotPolicy.Default with { IdleEntriesMin = FirstNotes },
    });

    private async Task<LoopPeer> CreateAsync(bool isPage)
    {
        var peer = StartPeer(isPage);
        await WriteAsync(await peer.CreateAsync(Create, isPrivate: true), FirstNotes);
        return peer;
    }

    private async Task WriteAsync(ObjectHandle record, int count)
    {
        _id = record.Id;
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => record.ApplyAsync(NextNote(), Cancel)));
    }

    private RecordMessages.Set NextNote() => new(($"{_notes++}", "note"));

    // Reads all notes, and returns the number of decryptions that it took.
    private Task<long> CountDecryptionsAsync(LoopPeer peer) => peer.Loop.GetAsync(() =>
    {
        var local = peer.Replicas.Follow(_id).Local!;
        var (record, at) = local.ContentsAt(local.Durable.Version)!.Value;
        Assert.Equal(_notes, ((ReplicatedRecord)record).View(at).Fields().Count);
        return (long)((PrivateObject)local.Replica.Object!).Decryptions;
    });

    private const int FirstNotes = 40;
    private static readonly Literal.Map Create = RecordPayloads.Create("seed");
}
