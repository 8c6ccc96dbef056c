using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Cluster.Tests.Sealing;

/// <summary>A member of a group in which each write adds one to its author's count. So a write that is lost or repeated shows in the sum.</summary>
internal sealed class Tally : IAsyncDisposable
{
    private readonly HhsNode _node;
    private readonly CancellationTokenSource _watching = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
    private readonly ConcurrentQueue<GroupTrouble> _troubles = [];
    private readonly Task _watcher;
    private Task _writer = Task.CompletedTask;
    private volatile bool _isWriting;
    private int _stored, _final;

    private Tally(HhsNode node, IGroup<Maps> group)
    {
        (_node, Group) = (node, group);
        _watcher = WatchAsync();
    }

    internal sealed record Count(long Writes);

    internal sealed record Page(string Text);

    internal sealed record Maps(MapMember<Count> Counts, MapMember<Page> Pages);

    public IGroup<Maps> Group { get; }

    public static async Task<Tally> FoundAsync(PeerAddress relay)
    {
        var node = await ConnectAsync(relay);
        return await BeginAsync(node, await node.Groups.OpenAsync<Maps>("tally", Rules, cancel: Cancel));
    }

    public async Task<Tally> AdmitAsync(PeerAddress relay)
    {
        var node = await ConnectAsync(relay);
        return await BeginAsync(node, await node.Groups.JoinAsync<Maps>("tally", await Group.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel));
    }

    /// <summary>Stores one write, and returns a task that ends when it is final.</summary>
    public async Task<Task> WriteAsync()
    {
        var outcome = await Group.TransactAsync((all, tx) => tx.Increment(all.Counts, Group.Me, count => count.Writes, 1), Cancel);
        Interlocked.Increment(ref _stored);
        return CountWhenFinalAsync();

        async Task CountWhenFinalAsync()
        {
            Assert.True(await outcome.WhenFinalAsync(Cancel));
            Interlocked.Increment(ref _final);
        }
    }

    /// <summary>Replaces the group's only page, which takes 60 KB in the chapter.</summary>
    public Task<TransactionOutcome> WritePageAsync() =>
        Group.TransactAsync((all, tx) => tx.Put(all.Pages, "page", new($"{Guid.NewGuid()}".PadRight(60_000, 'x'))), Cancel);

    public async Task ForgetAsync() => await GroupErasure.ForgetAsync(await _node.OpenAsync(Group.Id, Cancel), Cancel);

    public async Task<int> CountSealsAsync(EntryKind kind)
    {
        var events = await new GroupHandle(await _node.OpenAsync(Group.Id, Cancel)).LogAsync(cancel: Cancel);
        return events.Seals.Count(seal => seal.Action.Equals($"{kind}", StringComparison.OrdinalIgnoreCase));
    }

    public void KeepWriting()
    {
        _isWriting = true;
        _writer = Task.Run(async () =>
        {
            List<Task> pending = [];
            for (; _isWriting; await Task.Delay(WriteInterval, Cancel))
            {
                pending.Add(await WriteAsync());
                if (pending.Count < PendingMax) continue;

                // A manager's device begins a base only while all its writes are final.
                await Task.WhenAll(pending);
                pending.Clear();
            }
            await Task.WhenAll(pending);
        });
    }

    /// <summary>Waits until a write that this member makes from now on is final.</summary>
    public Task SealedAgainAsync()
    {
        int stored = Volatile.Read(ref _stored);
        return Eventually.Holds(() => _writer.IsFaulted ? throw _writer.Exception : Volatile.Read(ref _final) > stored + 1, "the sealer goes on");
    }

    /// <summary>Ends the writing. Then checks that each write counts once for all members, and that none has seen a fork or a takeover.</summary>
    public static async Task AssertOneHistoryAsync(params Tally[] members)
    {
        foreach (var member in members) member._isWriting = false;
        await Task.WhenAll(members.Select(member => member._writer)).WaitAsync(Eventually.Patience, Cancel);
        foreach (var member in members)
        {
            // When this write is final, the member has read all earlier ones.
            var last = await member.Group.TransactAsync((all, tx) => tx.Put(all.Pages, member.Group.Me, new("")), Cancel);
            Assert.True(await last.WhenFinalAsync(Cancel).WaitAsync(Eventually.Patience, Cancel));
            var counts = await member.Group.ReadFinalAsync(all => all.Counts, Cancel);
            Assert.Equal(members.Select(each => (long)each._stored), members.Select(each => counts[each.Group.Me].Writes));
            Assert.Empty(await member.Group.ReviewAsync(cancel: Cancel));
            Assert.False(member._watcher.IsCompleted, $"{member._watcher.Exception}");
            Assert.DoesNotContain(member._troubles, seen => seen.Kind is GroupTroubleKind.Apart or GroupTroubleKind.Doubts or GroupTroubleKind.Contested);
            Assert.Equal(0, await member.CountSealsAsync(EntryKind.Takeover));
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isWriting = false;
        await _watching.CancelAsync();
        await _watcher.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await _node.DisposeAsync();
        _watching.Dispose();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static async Task<HhsNode> ConnectAsync(PeerAddress relay)
    {
        var node = await HhsNode.StartAsync(new() { Peers = [relay], Mesh = new() { RedialMax = TimeSpan.FromSeconds(1) } });
        await Eventually.Holds(async () => (await node.Device.Peers.PeersAsync(null, Cancel)).Any(), "the relay is connected");
        return node;
    }

    private static async Task<Tally> BeginAsync(HhsNode node, IGroup<Maps> group)
    {
        Assert.True(await (await group.TransactAsync((all, tx) => tx.Put(all.Counts, group.Me, new(0)), Cancel)).WhenFinalAsync(Cancel));
        Assert.False((await group.StatusAsync(Cancel)).IsSealer);
        return new(node, group);
    }

    private async Task WatchAsync()
    {
        await foreach (var status in Group.WatchStatusAsync(_watching.Token))
        {
            foreach (var trouble in status.Troubles) _troubles.Enqueue(trouble);
        }
    }

    private const string Rules = """{ "maps": { "Counts": { "add": {}, "edit": {} }, "Pages": { "add": {}, "edit": {} } } }""";
    private const int PendingMax = 8;
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(200);
}
