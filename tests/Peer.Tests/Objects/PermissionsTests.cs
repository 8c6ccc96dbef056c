using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>A set that another object says who may write, on a node and in a tab.</summary>
public sealed class PermissionsTests : IAsyncLifetime
{
    private readonly LoopPeer _tab = new(new MemoryJournal(), WebSocketFrames.ConnectAsync);
    private HhsNode _node = null!;
    private CapabilitiesHandle _caps = null!;
    private SetHandle _set = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        _caps = await _node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        _set = new SetHandle(await _node.Objects.CreateAsync(SetPayloads.Create(new SetOptions
        {
            Seed = "notes",
            Authority = new AuthorityRules(_caps.Id.ToString(), new Dictionary<string, string> { ["add"] = "write", ["delete"] = "write" }, [], RefAdvanceCreators: true),
        }, forOriginals: true)));
        await _set.AddAsync("by the node");
    }

    public async ValueTask DisposeAsync()
    {
        await _tab.DisposeAsync();
        await _node.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_tab_can_write_only_between_the_grant_and_the_revocation_of_its_permission()
    {
        _tab.AddPeer(_node.Address());
        // The set alone is asked for: its capability object comes along, since nothing in the set can be judged without it.
        var copy = new SetHandle(await _tab.FollowAsync(_set.Id));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(() => copy.ContainsAsync("by the node"), "the node's element is in the tab");
        await Assert.ThrowsAsync<HhsException>(() => copy.AddAsync("too early"));

        await _caps.AddIdentityAsync(_tab.Identity.PublicKey);
        await _caps.GrantAsync(_tab.Identity.KeyId, "write");
        await _set.AdvanceReferenceAsync();
        await Eventually.Holds(() => TryAddAsync(copy, "by the tab"), "the tab may write");
        await Eventually.Holds(() => _set.ContainsAsync("by the tab"), "the node has what the tab has written");

        await _caps.RevokeAsync(_tab.Identity.KeyId, "write");
        await _set.AdvanceReferenceAsync();
        await Eventually.Holds(async () => !await TryAddAsync(copy, "too late"), "the tab may write no more");
        await Eventually.Holds(async () => (await _set.ContentsAsync()).Hash == (await copy.ContentsAsync()).Hash, "both show the same");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_is_downloaded_together_with_its_permissions_object()
    {
        _tab.AddPeer(_node.Address());
        var part = new SetHandle(await _tab.FollowPartialCopyAsync(_set.Id, new([PartSelection.All], [_node.KeyId])));
        await part.WhenHereAsync().WaitAsync(Hang.Wait);
        Assert.True(await part.ContainsAsync("by the node").WaitAsync(Hang.Wait));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Entries_stay_pending_until_their_permissions_object_arrives()
    {
        await _node.MakeDormantAsync(_caps.Id);
        _tab.AddPeer(_node.Address());
        var copy = new SetHandle(await _tab.FollowAsync(_set.Id));
        await copy.WhenHereAsync().WaitAsync(Hang.Wait);
        await Eventually.Holds(async () => await copy.Object.ProgressAsync() is { Waiting: 1, IsUnderWay: false }, "the entry is here and waits");
        Assert.Equal(1, (await copy.Object.StatusAsync()).Entries);
        var asked = copy.ContainsAsync("by the node");

        _node.Peers.SetMode(_caps.Id, TopicMode.Active);
        await Eventually.Holds(async () => (await copy.Object.StatusAsync()).Entries == 2, "the entry is admitted");
        await asked;
        Assert.True(await copy.ContainsAsync("by the node"));
    }

    private static async Task<bool> TryAddAsync(SetHandle set, string element)
    {
        try
        {
            await set.AddAsync(element);
            return true;
        }
        catch (HhsException)
        {
            return false;
        }
    }
}
