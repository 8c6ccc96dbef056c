using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;

namespace Hhs.Actors.Tests.Node;

/// <summary>Every type opens by a name, and by its id with the class of its handle.</summary>
public sealed class OpenByNameTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Opening_by_name_creates_each_type_once_and_finds_it_after_a_restart(bool isPrivate)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-test-").FullName;
        try
        {
            ObjectHandle[] made;
            await using (var node = await HhsNode.StartAsync(new() { DataDirectory = folder }))
            {
                var twice = await Task.WhenAll(OpenAllAsync(node, isPrivate), OpenAllAsync(node, isPrivate));
                made = twice[0];
                Assert.Equal(made.Select(one => one.Id), twice[1].Select(one => one.Id));
            }
            await using var again = await HhsNode.StartAsync(new() { DataDirectory = folder });
            var found = await OpenAllAsync(again, isPrivate);
            Assert.Equal(made.Select(one => one.Id), found.Select(one => one.Id));

            // The names of the types are those that commands and pages use.
            foreach (var handle in found)
            {
                string type = TypeRegistry.BuiltIn.Describe(handle.TypeId)!.Name;
                Assert.Equal(handle.Id, await again.Objects.IdOfAsync(type));
                Assert.Equal(isPrivate && type is not ("space" or "capabilities"), (await handle.StatusAsync()).IsPrivate);
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Initial_contents_and_options_apply_only_when_the_object_is_created()
    {
        await using var node = await HhsNode.StartAsync(new());
        await node.CounterAsync("visits", initial: 100);
        Assert.Equal(100, (int)await (await node.CounterAsync("visits", initial: 7)).ValueAsync());
        Assert.Equal("Draft", await (await node.RegisterAsync("title", "Draft")).ValueAsync());
        Assert.True(await (await node.GrowSetAsync("releases", ["1.0"])).ContainsAsync("1.0"));
        Assert.True(await (await node.SetAsync("tags", options => options with { InitialElements = ["red"] })).ContainsAsync("red"));
        Assert.False((await node.SpaceAsync("hall", options => options with { HasNoSealAuthority = true })).HasFinality);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_by_name_is_refused_for_another_type_or_if_encryption_is_requested_for_an_unencrypted_object()
    {
        await using var node = await HhsNode.StartAsync(new());
        await node.TextAsync("notes");
        await node.MapAsync<string>("todos");
        Assert.Contains("not a counter", (await Assert.ThrowsAsync<HhsException>(() => node.CounterAsync("notes"))).Message, StringComparison.Ordinal);
        Assert.Contains("not private", (await Assert.ThrowsAsync<HhsException>(() => node.TextAsync("notes", isPrivate: true))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HhsException>(() => node.MapAsync<string>("todos", isPrivate: true));
        Assert.Equal(2, (await node.Objects.ListAsync()).Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Permissions_block_writes_of_a_stranger_and_cannot_be_combined_with_encryption()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var team = await ann.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [] });
        var rules = team.RequireAll("write");
        var (text, set) = (await ann.TextAsync("notes", authority: rules), await ann.SetAsync("tags", authority: rules));
        await text.InsertAsync(0, "by Ann");
        await set.AddAsync("by Ann");

        var (hisText, hisSet) = (await bob.OpenAsync<TextHandle>(text.Id), await bob.OpenAsync<SetHandle>(set.Id));
        await Eventually.Holds(async () => await hisText.TextAsync() == "by Ann" && await hisSet.ContainsAsync("by Ann"), "Bob has both");
        await Assert.ThrowsAsync<HhsException>(() => hisText.InsertAsync(0, "by Bob"));
        await Assert.ThrowsAsync<HhsException>(() => hisSet.AddAsync("by Bob"));

        await Assert.ThrowsAsync<HhsException>(() => ann.TextAsync("diary", isPrivate: true, rules));
        Assert.Null(await ann.Objects.IdOfAsync("diary"));
        await Assert.ThrowsAsync<ArgumentException>(() => ann.Objects.CreateAsync<SpaceHandle>(authority: rules));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_of_an_object_opened_by_name_exclude_earlier_writes()
    {
        await using var node = await HhsNode.StartAsync(new());
        await (await node.SetAsync("tags")).AddAsync("old");
        var set = await node.SetAsync("tags");
        await using var changes = set.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        var first = changes.MoveNextAsync().AsTask();
        for (int i = 0; !first.IsCompleted; i++) await set.AddAsync($"new {i}");   // nothing says when the subscription stands
        Assert.True(await first);
        Assert.DoesNotContain((Literal)"old", changes.Current.Added);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_name_whose_object_has_not_come_yet_gives_a_handle_that_waits_for_it()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        var hers = await ann.LogAsync<string>("events");
        await hers.AppendAsync("door opened");
        string invitation = await hers.InviteAsync();
        bob.Peers.Block(ann.KeyId);
        await (await bob.LogAsync<string>("events")).JoinAsync(invitation);

        var (log, mistaken) = (await bob.LogAsync("events"), await bob.TextAsync("events"));
        await Assert.ThrowsAsync<ObjectNotHereException>(() => log.CountAsync());
        bob.Peers.Unblock(ann.KeyId);

        await log.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => await log.CountAsync() == 1, "Bob has Ann's record");
        await Assert.ThrowsAsync<HhsException>(() => mistaken.WhenHereAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_with_the_wrong_handle_class_is_refused_and_creating_by_seed_or_by_payload_gives_the_same_object_id()
    {
        await using var node = await HhsNode.StartAsync(new());
        var counter = await node.Objects.CreateAsync<CounterHandle>("seed");
        Assert.Equal((await node.Objects.CreateAsync(CounterPayloads.Create("seed"))).Id, counter.Id);
        Assert.Equal(counter.Id, (await node.FollowAsync<CounterHandle>(counter.Id)).Id);
        await Assert.ThrowsAsync<HhsException>(() => node.OpenAsync<TextHandle>(counter.Id));
        await Assert.ThrowsAsync<HhsException>(() => node.FollowAsync<TextHandle>(counter.Id));
        Assert.Contains("TextHandle", (await Assert.ThrowsAsync<ArgumentException>(() => node.OpenAsync<string>(counter.Id))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task MapAsync_with_default_as_its_second_argument_still_compiles_and_opens_an_unencrypted_map()
    {
        await using var node = await HhsNode.StartAsync(new());
        var map = await node.MapAsync<string>("map", default, default);
        Assert.False((await (await map.RecordAsync()).Object.StatusAsync()).IsPrivate);
    }

    private static async Task<ObjectHandle[]> OpenAllAsync(HhsNode node, bool isPrivate) =>
    [
        (await node.CapabilitiesAsync("capabilities")).Object, (await node.SpaceAsync("space")).Object,
        (await node.CounterAsync("counter", isPrivate: isPrivate)).Object, (await node.GrowSetAsync("growset", isPrivate: isPrivate)).Object,
        (await node.LogAsync("log", isPrivate)).Object, (await node.RecordAsync("record", isPrivate: isPrivate)).Object,
        (await node.RegisterAsync("register", isPrivate: isPrivate)).Object, (await node.SequenceAsync("list", isPrivate)).Object,
        (await node.SetAsync("set", isPrivate: isPrivate)).Object, (await node.TextAsync("text", isPrivate)).Object,
    ];
}
