using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Grants and revocations that apply at once, as a page makes them.</summary>
public sealed class PermissionCallsTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_page_cannot_create_a_permission_that_manages_itself()
    {
        var page = Ended(new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync));
        var cycle = Literal.Map.Of(("admin", new Literal.Array("admin")));

        var refused = await Assert.ThrowsAsync<HhsException>(
            () => IdAsync(page, "peer.named", ("name", "team"), ("type", "capabilities"), ("capabilities", cycle)));

        Assert.Contains("'admin' would manage itself", refused.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_manager_in_a_page_grants_and_revokes_in_an_object_that_another_page_has_created()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (StartPage(), StartPage());
        var cy = Ended(await HhsNode.StartAsync(new() { Peers = [relay.Address()] }));
        string team = await IdAsync(ann, "peer.named", ("name", "team"), ("type", "capabilities"), ("capabilities", new Literal.Array("admin")));
        await CallAsync(ann, "capabilities.define", ("id", team), ("capability", "write"), ("managedBy", new Literal.Array("admin")));
        var requires = Literal.Map.Of(("all", "write"));
        string notes = await IdAsync(ann, "peer.named", ("name", "notes"), ("type", "text"), ("governedBy", team), ("requires", requires));
        await CallAsync(ann, "capabilities.grantNow", ("id", team), ("key", bob.Identity.PublicKey.ToBase64()), ("capability", "admin"));
        await CallAsync(ann, "object.whenSynced", ("id", notes));
        var bobs = await bob.FollowAsync(ContentHash.Parse(notes));
        await WhenHasAsync(bobs, entries: 2);
        await ann.DisposeAsync();

        Assert.Equal(team, await IdAsync(bob, "object.permissions", ("id", notes)));
        await CallAsync(bob, "capabilities.grantNow", ("id", team), ("key", cy.PublicKey.ToBase64()), ("capability", "write"));
        var cys = await cy.FollowAsync<TextHandle>(bobs.Id);
        await WhenHasAsync(cys.Object, entries: 3);
        await cys.InsertAsync(0, "hello");
        await WhenHasAsync(bobs, entries: 4);

        await CallAsync(bob, "capabilities.revokeNow", ("id", team), ("key", $"{cy.KeyId}"), ("capability", "write"));
        await WhenHasAsync(cys.Object, entries: 5);
        await Assert.ThrowsAsync<HhsException>(() => cys.InsertAsync(0, "spam"));
        await CallAsync(bob, "capabilities.grantNow", ("id", team), ("key", $"{cy.KeyId}"), ("capability", "write"));
        await WhenHasAsync(cys.Object, entries: 6);
        await cys.InsertAsync(5, " again");
        Assert.Equal("hello again", await cys.TextAsync());

        LoopPeer StartPage()
        {
            var page = Ended(new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync));
            page.AddPeer(relay.Address());
            return page;
        }
    }

    private static async Task WhenHasAsync(ObjectHandle handle, int entries)
    {
        await handle.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => (await handle.StatusAsync()).Entries == entries, $"it has {entries} entries");
    }

    private static Task<Literal> CallAsync(LoopPeer page, string call, params (string, Literal)[] arguments) =>
        CallTable.InvokeAsync(page, call, Literal.Map.Of(arguments));

    private static async Task<string> IdAsync(LoopPeer page, string call, params (string, Literal)[] arguments) =>
        ((Literal.Map)await CallAsync(page, call, arguments)).Text("id")!;
}
