using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The disk of a group's sealer or member is full for a while. Each test lasts as long as the pause after a refused commit.</summary>
[Trait("Category", "Long")]
public sealed class GroupFullDiskTests : Clubs
{
    private readonly GroupHostTests.Disk _disk = (GroupHostTests.Disk)DispatchProxy.Create<IReplacingJournal, GroupHostTests.Disk>();

    [Fact(Timeout = Hang.Test)]
    public async Task The_members_learn_that_the_relay_has_no_room_and_it_seals_their_writes_and_a_removal_later()
    {
        var relay = await StartOnDiskAsync(new() { Relay = new() { Enabled = true } });
        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        var (ofBob, ofEve) = (await AdmitAsync(ofAnn, Start("bob", relay).Groups), await AdmitAsync(ofAnn, Start("eve", relay).Groups));
        await FinalAsync(PostAsync(ofBob, "before"));

        _disk.IsFull = true;
        var waiting = await PostAsync(ofBob, "waiting");
        var status = await WhenAsync(ofBob, IsFull);
        Assert.Equal((1, 1), (status.Unsent, status.Unsealed));
        Assert.False(await ofBob.IsFinalAsync(all => all.Posts, "waiting", Cancel));
        var removal = ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        // The stream of statuses omits a change that affects only the number of requests.
        await Eventually.Holds(async () => await ofAnn.StatusAsync(Cancel) is { Requests: 1 } now && IsFull(now), "the removal waits for room");
        Assert.False(removal.IsCompleted);

        _disk.IsFull = false;
        await removal;
        Assert.True(await waiting.WhenFinalAsync(Cancel));
        await ShowsAsync(ofAnn, "before", "waiting");
        await WhenAsync(ofBob, status => status is { Unsealed: 0, Troubles: [] });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sealing_device_with_a_full_disk_says_so_to_its_user_and_to_the_members_and_seals_later()
    {
        var ann = await StartOnDiskAsync(new());
        var ofAnn = await OpenAsync(ann.Groups);
        var ofBob = await AdmitAsync(ofAnn, Start("bob").Groups);
        await FinalAsync(PostAsync(ofBob, "before"));

        _disk.IsFull = true;
        var waiting = await PostAsync(ofBob, "waiting");
        Assert.Equal(1, (await WhenAsync(ofBob, IsFull)).Unsealed);
        Assert.True((await WhenAsync(ofAnn, NamesTheDisk)).IsSealer);
        Assert.Equal(["before"], await TextsOnFullDiskAsync(ofAnn));

        _disk.IsFull = false;
        Assert.True(await waiting.WhenFinalAsync(Cancel));
        await WhenAsync(ofAnn, status => status.Troubles is []);
        await WhenAsync(ofBob, status => status.Troubles is []);
        await ShowsAsync(ofAnn, "before", "waiting");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_member_with_a_full_disk_has_her_write_refused_is_told_why_and_catches_up_later(bool isNode)
    {
        var relay = await RelayAsync();
        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        var ofBob = await AdmitAsync(ofAnn, isNode ? (await StartOnDiskAsync(new())).Groups : StartLoopOnDisk());
        await FinalAsync(PostAsync(ofBob, "before"));
        await using var statuses = ofBob.WatchStatusAsync(Cancel).GetAsyncEnumerator(Cancel);
        await NextAsync(status => status.Unsealed == 0);

        _disk.IsFull = true;
        var refusal = await Assert.ThrowsAsync<HhsException>(() => PostAsync(ofBob, "refused"));
        Assert.Equal(RejectCode.NotStored, refusal.Why.Code);
        Assert.Contains("disk is full", refusal.Message, StringComparison.Ordinal);
        await FinalAsync(PostAsync(ofAnn, "missed"));
        Assert.Equal(0, (await NextAsync(NamesTheDisk)).Unsealed);
        Assert.Equal(["before"], await TextsOnFullDiskAsync(ofBob));
        Assert.Empty((await ofAnn.StatusAsync(Cancel)).Troubles);

        _disk.IsFull = false;
        await NextAsync(status => status.Troubles is []);
        await ShowsAsync(ofBob, "before", "missed");
        await FinalAsync(PostAsync(ofBob, "later"));
        await ShowsAsync(ofAnn, "before", "missed", "later");

        async Task<GroupStatus> NextAsync(Func<GroupStatus, bool> holds)
        {
            do Assert.True(await statuses.MoveNextAsync());
            while (!holds(statuses.Current));
            return statuses.Current;
        }
    }

    private static Task<string[]> TextsOnFullDiskAsync(IGroup<Club> club) => OnFullDiskAsync(() => TextsAsync(club));

    // The device tries to commit again and again. A read that comes during an attempt waits for it, and is refused with it.
    private static async Task<T> OnFullDiskAsync<T>(Func<Task<T>> readAsync) where T : class
    {
        T? result = null;
        await Eventually.Holds(async () => (result = await TryReadAsync()) is not null, "a read comes between two attempts to commit");
        return result!;

        async Task<T?> TryReadAsync()
        {
            try
            {
                return await readAsync();
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.NotStored)
            {
                return null;
            }
        }
    }

    private static bool IsFull(GroupStatus status) => status.Troubles.Any(trouble => trouble.Kind == GroupTroubleKind.Full);

    private static bool NamesTheDisk(GroupStatus status) =>
        status.Troubles is [{ Kind: GroupTroubleKind.Full, Text: var text }] && text.Contains("disk", StringComparison.Ordinal);

    private async Task<HhsNode> StartOnDiskAsync(Actors.Settings.HhsSettings settings) =>
        Ended(await HhsNode.StartAsync(settings with { Store = (IJournal)_disk, Listen = [new("ws://127.0.0.1:0")] }));

    private UserGroups StartLoopOnDisk()
    {
        var loop = Ended(new LoopPeer((IJournal)_disk, WebSocketFrames.ConnectAsync));
        return new(_ => Task.FromResult(new DeviceGroups(loop.Device)), CallScope.Direct);
    }
}
