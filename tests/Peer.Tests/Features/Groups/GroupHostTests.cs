using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Peer.Tests.App;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Nodes, relays and event loops run a small machine as a group.</summary>
public sealed class GroupHostTests : Apps
{
    private static readonly Literal.Map Create = GroupType.Create([1, 2, 3]);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(20);

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Members_exchange_messages_in_order_through_a_relay_and_the_group_answers_their_calls(bool isNode)
    {
        var relay = await StartRelayAsync(new());
        var ann = await StartAsync(isNode, new MemoryJournal(), relay);
        var bob = await StartAsync(!isNode, new MemoryJournal(), relay);
        var ofAnn = await ann.CreateAsync();
        string[] texts = [.. Enumerable.Range(0, 20).Select(number => $"note {number}"), new('x', 700_000)];
        foreach (string text in texts[..10]) await ofAnn.ApplyAsync(new NoteMachine.Add(text));
        await Eventually.Holds(() => relay.Last?.Notes.Length == 10, "the relay has the first notes");

        var status = await bob.OpenAsync(ofAnn.Id);
        Assert.Equal(NoteMachine.TypeId, status.TypeId);
        foreach (string text in texts[10..]) await ofAnn.ApplyAsync(new NoteMachine.Add(text));
        await Eventually.Holds(() => bob.Last!.Notes.SequenceEqual(texts), "Bob has all notes");
        await new ObjectHandle(bob.Host, ofAnn.Id).ApplyAsync(new NoteMachine.Add("reply"));
        await Eventually.Holds(() => ann.Last!.Notes.Contains("reply"), "Ann has the reply");

        Assert.Equal(NoteMachine.Untaken, (await ann.Host.AskAsync<SyncProgress>(ofAnn.Id, ObjectProtocol.GetProgress.Instance, Cancel)).Untaken);
        Assert.Equal((true, false), (ann.Last!.HasChosenPeer, relay.Last!.HasChosenPeer));
        var logs = () => relay.Node!.Actors("objects")!.Children.SelectMany(actor => actor.Logs).Select(log => (log.Name, log.Records));
        await Eventually.Holds(() => logs().SequenceEqual([("notes", 22), ("lengths", 22)]), "listed");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_stored_group_syncs_with_a_passivated_relay_although_no_app_opens_it(bool isNode)
    {
        var relay = await StartRelayAsync(new() { Objects = new() { PassivateAfter = Moment } });
        var store = new MemoryJournal();
        ContentHash id;
        await using (var online = await StartAsync(isNode, store, relay))
        {
            var group = await online.CreateAsync();
            await group.ApplyAsync(new NoteMachine.Add("first"));
            await Eventually.Holds(() => relay.Last?.Notes.Length == 1, "the relay has the note");
            id = group.Id;
        }
        await Eventually.Holds(() => relay.Last!.HasEnded, "the relay has unloaded the group");
        await using (var offline = await StartAsync(isNode, store, relay: null)) await offline.AddAsync(id, "second");

        await StartAsync(isNode, store, relay);
        await Eventually.Holds(() => relay.Last!.Notes is ["first", "second"], "the relay has both notes");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task The_logs_are_neither_listed_nor_served_and_are_dropped_with_the_group(bool isNode)
    {
        var relay = await StartRelayAsync(new());
        var store = new MemoryJournal();
        ContentHash id;
        await using (var offline = await StartAsync(isNode, store, relay: null))
        {
            id = (await offline.CreateAsync()).Id;
            await offline.AddAsync(id, "note");
        }
        var ann = await StartAsync(isNode, store, relay);
        await Eventually.Holds(() => relay.Last?.Notes.Length == 1, "the relay has the note");
        ContentHash[] logs = [.. store.Objects.Select(stored => stored.ObjectId).Except([id])];
        Assert.Equal(2, logs.Length);
        Assert.Equal([id], await ann.ListAsync());

        // The relay handles Bob's requests in order, so it has refused the log when it has taken the later object.
        var bob = await StartAsync(isNode: false, new MemoryJournal(), relay);
        await bob.Loop!.FollowAsync(logs[0]);
        var later = await bob.Loop.CreateAsync(LogPayloads.Create("later"));
        await Eventually.Holds(() => relay.Store.Contains(later.Id, later.Id), "the relay has the later object");
        Assert.Equal(((ContentHash[])[id, later.Id]).Order(), (await relay.Node!.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id).Order());
        Assert.Equal([later.Id], bob.Store.Objects.Select(stored => stored.ObjectId));

        await ann.Device.DropAsync(logs[0], Cancel);
        Assert.Equal(3, store.Objects.Count);
        await ann.Device.DropAsync(id, Cancel);
        Assert.Empty(store.Objects);
        Assert.Empty(store.Settings(StoreKeys.GroupLog));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task After_a_refused_commit_or_a_bug_the_group_is_loaded_again_and_syncs(bool isNode)
    {
        var relay = await StartRelayAsync(new());
        var disk = (Disk)DispatchProxy.Create<IReplacingJournal, Disk>();
        var ann = await StartAsync(isNode, (IJournal)disk, relay);
        var id = (await ann.CreateAsync()).Id;
        await ann.AddAsync(id, "first");
        await Eventually.Holds(() => relay.Last?.Notes.Length == 1, "the relay has the note");

        await Assert.ThrowsAnyAsync<Exception>(() => ann.AddAsync(id, NoteMachine.Fail));
        await Eventually.Holds(() => ann.Last!.HasEnded, "the group has stopped");
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => ann.AddAsync(id, "second")) is null, "the group takes a note");
        await Eventually.Holds(() => relay.Last!.Notes is ["first", "second"], "the relay has both notes");

        disk.IsFull = true;
        Assert.Equal(RejectCode.NotStored, (await Assert.ThrowsAsync<HhsException>(() => ann.AddAsync(id, "lost"))).Why.Code);
        disk.IsFull = false;
        await ann.AddAsync(id, "third");
        Assert.Equal(["first", "second", "third"], ann.Last!.Notes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_loop_without_a_thread_answers_a_write_and_a_stopping_loop_finishes_its_commit()
    {
        var store = new MemoryJournal();
        ContentHash id;
        await using (var serial = new Member(store).StartLoop(PeerEnvironment.Default with { IsSerial = true, IsOffline = true }))
        {
            id = (await serial.CreateAsync()).Id;
            await serial.AddAsync(id, "first");
        }
        var ann = Ended(new Member(store).StartLoop(PeerEnvironment.Default with { IsOffline = true }));
        var answer = new TaskCompletionSource<object>();
        await ann.OpenAsync(id);
        await ann.Loop!.Loop.InvokeAsync(() =>
        {
            ann.Loop.Replicas.GetOrOpen(id).Handle(new ObjectProtocol.Apply(new NoteMachine.Add("last")), answer);
            ann.Loop.Loop.End(ann.Loop.Replicas.CommitLast);
        });
        await ann.Loop.Loop.Ended;
        Assert.True(answer.Task.IsCompleted);
        Assert.Equal(["first", "last"], ann.Last!.Notes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_group_at_its_quota_is_full_but_keeps_syncing_until_it_has_made_room()
    {
        var relay = await StartRelayAsync(new() { Relay = new() { Quotas = new() { ObjectBytesMax = 20_000 } } });
        var ann = await StartAsync(isNode: false, new MemoryJournal(), relay);
        var id = (await ann.CreateAsync()).Id;
        await ann.AddAsync(id, new('x', 30_000));
        await Eventually.Holds(() => relay.Last is { IsFull: true }, "the group is full");
        Assert.InRange((await relay.Node!.Peers.HostedAsync(Cancel)).Single().Bytes, 30_000, 50_000);

        var bob = await StartAsync(isNode: false, new MemoryJournal(), relay);
        await bob.OpenAsync(id);
        await Eventually.Holds(() => bob.Last!.Notes.Length == 1, "a new member has the note");
        await bob.DisposeAsync();
        await ann.AddAsync(id, NoteMachine.Clear);
        await Eventually.Holds(() => relay.Last is { IsFull: false }, "the group has room");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_an_unused_group_until_it_needs_the_room()
    {
        var clock = new RelayClock();
        var relay = await StartRelayAsync(new()
        {
            Clock = clock, Relay = new() { SweepEvery = Moment / 4, Quotas = new() { ObjectsMax = 2, Retain = TimeSpan.FromDays(90) } },
        });
        ContentHash id, other;
        await using (var ann = await StartAsync(isNode: false, new MemoryJournal(), relay))
        {
            (id, other) = ((await ann.CreateAsync()).Id, (await ann.Loop!.CreateAsync(LogPayloads.Create("other"))).Id);
            await ann.AddAsync(id, "note");
            await Eventually.Holds(() => relay.Last?.Notes.Length == 1 && relay.Store.Contains(other, other), "the relay has both");
        }
        await Eventually.Holds(async () => (await relay.Node!.Peers.HostedAsync(Cancel)).All(hosted => hosted.Users == 0), "Ann has left");
        await clock.RunAsync(relay.Store, days: 93);
        await Eventually.Holds(() => !relay.Store.Contains(other, other), "the other object has expired");
        Assert.Equal(id, (await relay.Node!.Peers.HostedAsync(Cancel)).Single().Id);

        var bob = await StartAsync(isNode: false, new MemoryJournal(), relay);
        foreach (string seed in (string[])["one", "two"]) await bob.Loop!.CreateAsync(LogPayloads.Create(seed));
        await Eventually.Holds(() => !relay.Store.Contains(id, id), "the group has made room");
        Assert.Empty(relay.Store.Settings(StoreKeys.GroupLog));
    }

    private async Task<Member> StartRelayAsync(HhsSettings settings) =>
        Ended(await new Member(new MemoryJournal()).StartNodeAsync(settings with { Listen = [new("ws://127.0.0.1:0")], Relay = settings.Relay with { Enabled = true } }));

    private async Task<Member> StartAsync(bool isNode, IJournal store, Member? relay)
    {
        var member = new Member(store);
        if (isNode) return Ended(await member.StartNodeAsync(new() { Peers = relay is null ? [] : [relay.Node!.Address()] }));
        member.StartLoop(PeerEnvironment.Default);
        if (relay is not null) member.Loop!.AddPeer(relay.Node!.Address());
        return Ended(member);
    }

    /// <summary>A store in memory that refuses entries on demand.</summary>
    public class Disk : DispatchProxy
    {
        private readonly MemoryJournal _inner = new();

        public bool IsFull { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => IsFull && targetMethod!.Name == nameof(IJournal.Append)
            ? throw new JournalException(JournalFault.Full, "the disk is full") { IsTransient = true }
            : targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
    }

    /// <summary>A node or an event loop.</summary>
    private sealed class Member(IJournal store) : IAsyncDisposable
    {
        private readonly ConcurrentQueue<NoteMachine> _machines = new();
        private bool _isDisposed;

        public IJournal Store => store;

        public HhsNode? Node { get; private set; }

        public LoopPeer? Loop { get; private set; }

        public NoteMachine? Last => _machines.LastOrDefault();

        public IObjectHost Host => (IObjectHost?)Loop ?? Node!.Runtime.Client;

        public Hhs.Replicas.Device Device => Loop?.Device ?? Node!.Device;

        public async Task<Member> StartNodeAsync(HhsSettings settings)
        {
            Node = await HhsNode.StartAsync(settings with { Store = store, NewGroup = NewMachine });
            return this;
        }

        public Member StartLoop(PeerEnvironment environment)
        {
            Loop = new(store, WebSocketFrames.ConnectAsync, environment: environment with { NewGroup = NewMachine });
            return this;
        }

        public Task<ObjectHandle> CreateAsync() => Loop?.CreateAsync(Create) ?? Node!.Objects.CreateAsync(Create);

        public Task<ObjectProtocol.Status> OpenAsync(ContentHash id) => Host.WhenHereAsync(id, Cancel);

        public Task<ContentHash> AddAsync(ContentHash id, string text) => new ObjectHandle(Host, id).ApplyAsync(new NoteMachine.Add(text));

        public async Task<ContentHash[]> ListAsync() => Loop is not null
            ? [.. (await Loop.Loop.GetAsync(() => Loop.Objects)).Select(stored => stored.ObjectId)]
            : [.. (await Node!.Objects.ListAsync()).Select(stored => stored.Id)];

        public async ValueTask DisposeAsync()
        {
            if (_isDisposed) return;
            _isDisposed = true;
            await (Loop?.DisposeAsync() ?? Node!.DisposeAsync());
        }

        private NoteMachine NewMachine(IGroupHost host)
        {
            var machine = new NoteMachine(host);
            _machines.Enqueue(machine);
            return machine;
        }
    }
}
