using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Tests.Node;

/// <summary>A deleted object is gone from the node, and only from that node.</summary>
public sealed class DropTests
{
    private static readonly Uri Loopback = new("ws://127.0.0.1:0");

    [Fact(Timeout = Hang.Test)]
    public async Task A_dropped_object_is_not_fetched_from_a_peer_until_it_is_opened_again()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [Loopback] });
        var kept = await alice.Objects.CreateAsync<SetHandle>();
        await kept.AddAsync("bread");
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        var copy = await bob.OpenAsync<SetHandle>(kept.Id);
        await copy.Object.WhenSyncedAsync();
        var other = await bob.Objects.CreateAsync<SetHandle>("other");
        await using var changes = copy.ChangesAsync().GetAsyncEnumerator();
        var next = changes.MoveNextAsync();

        await bob.Objects.DropAsync(kept.Id);
        await Assert.ThrowsAsync<HhsException>(async () => await next);
        await Assert.ThrowsAsync<ObjectNotHereException>(() => copy.AddAsync("too late"));
        await kept.AddAsync("milk");   // goes to all who take part
        var shared = await alice.OpenAsync<SetHandle>(other.Id);   // one more round on the same connection
        await shared.Object.WhenSyncedAsync();
        Assert.Equal([other.Id], (await bob.Objects.ListAsync()).Select(o => o.Id));
        await bob.Objects.DropAsync(kept.Id);   // once more is no mistake

        var again = await bob.OpenAsync<SetHandle>(kept.Id);
        await again.Object.WhenSyncedAsync();
        Assert.Equal(2, (await again.ContentsAsync()).Elements.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_permissions_object_cannot_be_dropped_while_other_objects_depend_on_it()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var rules = new AuthorityRules(caps.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], RefAdvanceCreators: true);
        var guarded = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "guarded", Authority = rules });
        var offered = await node.Objects.CreateAsync<SetHandle>();
        await node.Peers.OfferToAsync(offered.Id, new Audience.Holders(caps.Id, "write"));

        foreach (var needing in new[] { guarded.Id, offered.Id })
        {
            var refused = await Assert.ThrowsAsync<HhsException>(() => node.Objects.DropAsync(caps.Id));
            Assert.Contains(needing.ToString(), refused.Message);
            await node.Objects.DropAsync(needing);
        }
        await node.Objects.DropAsync(caps.Id);
        Assert.Empty(await node.Objects.ListAsync());
        Assert.Empty(node.Journal.Settings("audience/"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_dropped_map_is_created_empty_when_opened_by_its_name_again()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var todos = await node.MapAsync<string>("todos");
        await todos.PutAsync("1", "bread");
        var id = (await node.Objects.ListAsync()).Single().Id;

        await node.Objects.DropAsync(id);
        Assert.Empty(node.Journal.Settings("name/"));
        Assert.Equal(0, await (await node.MapAsync<string>("todos")).CountAsync());
    }
}
