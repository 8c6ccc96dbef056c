using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Node;

public sealed class PermissionsTests
{
    private static readonly Uri Loopback = new("ws://127.0.0.1:0");

    private static SetOptions Guarded(CapabilitiesHandle caps) => new()
    {
        Seed = "notes",
        AcceptRedundantDelete = true,
        Authority = new AuthorityRules(caps.Id.ToString(), new Dictionary<string, string> { ["add"] = "write", ["delete"] = "write" }, [], RefAdvanceCreators: true),
    };

    [Fact(Timeout = Hang.Test)]
    public async Task Only_a_peer_with_the_permission_can_write_and_a_revocation_reaches_that_peer()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [Loopback] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        var caps = await alice.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var set = await alice.Objects.CreateTypeScriptSetAsync(Guarded(caps));
        await set.AddAsync("by alice");

        // The set alone is asked for: its capability object comes along, since nothing in the set can be judged without it.
        var copy = await bob.OpenAsync<SetHandle>(set.Id);
        await Until(() => copy.ContainsAsync("by alice"));
        await Assert.ThrowsAsync<HhsException>(() => copy.AddAsync("too early"));

        await caps.AddIdentityAsync(bob.PublicKey);
        await caps.GrantAsync(bob.KeyId, "write");
        await set.AdvanceReferenceAsync();
        await Until(async () => await TryAdd(copy, "by bob"));
        await Until(() => set.ContainsAsync("by bob"));

        await caps.RevokeAsync(bob.KeyId, "write");
        await set.AdvanceReferenceAsync();
        await Until(async () => !await TryAdd(copy, "too late"));
        await Until(async () => (await set.ContentsAsync()).Hash == (await copy.ContentsAsync()).Hash);
        Assert.True(await set.ContainsAsync("by bob"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_reserved_name_creator_is_refused_for_a_permission()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var refused = await Assert.ThrowsAsync<HhsException>(() => caps.CreateCapabilityAsync("creator", "creator"));
        Assert.Contains("'creator' is reserved", refused.Message, StringComparison.Ordinal);
        Assert.Equal(Model.RejectCode.InvalidOperation, refused.Why.Code);
        await Assert.ThrowsAsync<ArgumentException>(() => node.CapabilitiesAsync("others", new Dictionary<string, string[]> { ["creator"] = [] }));
        await caps.CreateCapabilityAsync("creators", "creator");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_permission_that_manages_itself_cannot_be_created_but_a_stored_one_opens()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var create = CapabilityPayloads.Create(CapabilityType.Ours, "old", [node.PublicKey], new Dictionary<string, string[]> { ["admin"] = ["admin"] });
        await Assert.ThrowsAsync<HhsException>(() => node.Objects.CreateAsync(create));

        var stored = Model.Dag.Entry.Make(create, Model.Dag.Position.Empty);
        await node.Runtime.Host.ImportAsync(stored.Hash, [stored]);
        var caps = new CapabilitiesHandle(await node.Objects.CreateAsync(create));

        Assert.Equal(stored.Hash, caps.Id);
        await caps.CreateCapabilityAsync("write", "admin");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_permission_cannot_return_under_one_that_it_manages()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["admin"] = [], ["lead"] = ["admin"], ["write"] = ["lead"] });
        await caps.DeleteCapabilityAsync("admin");

        var refused = await Assert.ThrowsAsync<HhsException>(() => caps.CreateCapabilityAsync("admin", "write"));

        Assert.Contains("'admin' would manage itself", refused.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_with_permissions_has_the_same_contents_after_a_restart()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-test-").FullName;
        try
        {
            Model.Hashing.ContentHash id, contents;
            await using (var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder }))
            {
                var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
                var set = await node.Objects.CreateTypeScriptSetAsync(Guarded(caps));
                await set.AddAsync("a");
                await set.AddAsync("b");
                await set.RemoveAsync("a");
                (id, contents) = (set.Id, (await set.ContentsAsync()).Hash);
            }
            await using var again = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder });
            var reopened = await again.OpenAsync<SetHandle>(id);
            Assert.Equal(contents, (await reopened.ContentsAsync()).Hash);
            await reopened.AddAsync("c");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_read_waits_for_a_permissions_object_that_arrives_late()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [Loopback] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        var caps = await alice.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var set = await alice.Objects.CreateTypeScriptSetAsync(Guarded(caps));
        await alice.MakeDormantAsync(caps.Id);
        var copy = await bob.OpenAsync<SetHandle>(set.Id);
        var asked = copy.ContainsAsync("anything");
        // Who has less patience is told at the next look for it. So that has been, and the other still waits.
        var impatient = ObjectProtocol.Awaited.For(new ObjectProtocol.Ask(new SetMessages.Contains(set.Id)), TimeSpan.FromSeconds(9));
        Assert.IsType<ObjectProtocol.Refused>(await bob.System.ActorSelection("/user/hhs").Ask<object>(new ObjectsProtocol.ToObject(set.Id, impatient), Hang.Wait));
        Assert.False(asked.IsCompleted);
        alice.Peers.SetMode(caps.Id, TopicMode.Active);
        Assert.False(await asked);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_subscriber_is_notified_of_added_nested_sets_that_have_permissions()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var set = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "lists", ContentType = SetType.Id });
        await using var changes = set.ChangesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator();
        var change = changes.MoveNextAsync().AsTask();
        for (int i = 0; !change.IsCompleted; i++) await set.AddAsync(SetPayloads.Create(Guarded(caps) with { Seed = $"list {i}" }));
        Assert.True(await change);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Reading_a_set_fails_with_the_reason_if_no_peer_has_its_permissions_object()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings { Objects = new() { FetchTimeout = TimeSpan.FromSeconds(1) } });
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var nowhere = Guarded(caps) with { Authority = Guarded(caps).Authority! with { CapabilityRef = Model.Json.CanonicalJson.Hash("nobody has it").ToString() } };
        var set = await node.Objects.CreateTypeScriptSetAsync(nowhere);
        var told = await Assert.ThrowsAsync<HhsException>(() => set.ContainsAsync("anything"));
        Assert.Contains("is not here yet", told.Message, StringComparison.Ordinal);
    }

    private static async Task<bool> TryAdd(SetHandle set, string element)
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

    // Each look waits for the actors' answers; the test's own timeout bounds the whole.
    private static async Task Until(Func<Task<bool>> condition)
    {
        while (!await condition()) await Task.Yield();
    }
}
