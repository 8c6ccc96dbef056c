using Hhs.Actors.Collections;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>Counts the decryptions of apps and nodes in a group's space, which has concurrent posts, rollbacks and a removed guest.</summary>
[Trait("Category", "Long")]
public sealed class DecryptionCountTests : Apps
{
    private HhsNode _relay = null!;
    private ContentHash _id;

    [Theory(Timeout = Hang.Test)]
    [InlineData(true, 0), InlineData(false, 2_000)]
    public async Task A_join_decrypts_each_entry_once_and_later_starts_decrypt_almost_nothing(bool isNode, int unsealed)
    {
        _relay = await RelayAsync();
        string invitation = await FillAsync(isNode, unsealed);
        await using (var guest = await StartAsync("guest", isNode))
        {
            var town = await guest.JoinAsync(invitation);
            await ReadFirstScreenAsync(town);
            Assert.Equal(unsealed, (await town.SealerAsync(Cancel)).Unsealed);
            int contents = await (await ObjectOfAsync(town)).LogAsync(Cancel).CountAsync(entry => ((Literal.Map)entry.Payload).Has("content"), Cancel);
            Assert.InRange(await DecryptionsAsync(guest), contents, contents + Few);
        }

        // Without the relay, no new entries add to the counts.
        await _relay.DisposeAsync();
        foreach (string name in (string[])["guest", "sealer"])
        {
            await using var app = await StartAsync(name, isNode);
            await app.Device.PrivateIndex.UpdateAsync();
            await app.Device.Maintenance.MaintainAsync(Cancel);
            var status = await new ObjectHandle(app.Objects, _id).AccessChangesAsync(Cancel).FirstAsync(Cancel);
            Assert.Equal(RuledSpaceType.Id, status.TypeId);
            Assert.InRange(await DecryptionsAsync(app), 1, Few);
            Assert.False((await ProbeAsync(app)).IsOpen);

            var town = await app.OpenAsync();
            await ReadFirstScreenAsync(town);
            await town.Map(t => t.Posts).PutAsync(name, new(await town.AuthorAsync(Cancel), "I am back"), Cancel);
            Assert.InRange(await DecryptionsAsync(app), 1, Few);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_review_decrypts_almost_nothing_although_seals_have_reordered_the_entries_of_a_snapshot()
    {
        _relay = await RelayAsync();
        await using (Running sealer = await StartAsync("sealer"), bob = await StartAsync("bob"), eve = await StartAsync("eve"))
        {
            var town = await sealer.OpenAsync();
            _id = (await ObjectOfAsync(town)).Id;
            string link = await town.InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel);
            var (ofBob, ofEve) = (await bob.JoinAsync(link), await eve.JoinAsync(link));
            await ConvergeAsync(town, ofBob, ofEve);
            await sealer.DisposeAsync();
            for (int round = 0; round < Rounds; round++) await PostConcurrentlyAsync($"round {round}", 70, ofBob, ofEve);
        }
        await using (Running sealer = await StartAsync("sealer"), bob = await StartAsync("bob"))
        {
            var (town, ofBob) = (await sealer.OpenAsync(), await bob.OpenAsync());
            await ConvergeAsync(town, ofBob);
            await (await town.SpaceAsync(Cancel)).SealAsync(Cancel);
            await ConvergeAsync(town, ofBob);
            // These posts cause another snapshot, which no longer has the texts of the sealed entries.
            await PostConcurrentlyAsync("later", 70, ofBob);
        }

        await using var app = await StartAsync("bob");
        var space = await (await app.OpenAsync()).SpaceAsync(Cancel);
        await space.MembersAsync(Cancel);
        long before = await DecryptionsAsync(app);
        Assert.Equal(Rounds, (await space.ReviewAsync(cancel: Cancel)).Count);
        Assert.InRange(await DecryptionsAsync(app) - before, 0, Few);
    }

    // Leaves the space at the relay, and returns an invitation.
    private async Task<string> FillAsync(bool isNode, int unsealed)
    {
        await using Running sealer = await StartAsync("sealer", isNode), bob = await StartAsync("bob"), eve = await StartAsync("eve");
        var town = await sealer.OpenAsync();
        var group = await ObjectOfAsync(town);
        _id = group.Id;
        string link = await town.InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel);
        var (ofBob, ofEve) = (await bob.JoinAsync(link), await eve.JoinAsync(link));
        for (int round = 0; round < Rounds; round++)
        {
            await PostConcurrentlyAsync($"round {round}", 70, town, ofBob, ofEve);
            await (await town.SpaceAsync(Cancel)).SealAsync(Cancel);
        }
        await group.RemoveMemberAsync(KeyId.Parse(await ofEve.AuthorAsync(Cancel)), Cancel);
        string invitation = await town.InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel);
        await ConvergeAsync(town, ofBob);
        await sealer.DisposeAsync();
        if (unsealed > 0) await PostConcurrentlyAsync("unsealed", unsealed / 2, ofBob, ofBob);
        return invitation;
    }

    // The first posts of all writers have one key, so the rules roll back those of all but one person.
    private async Task PostConcurrentlyAsync(string topic, int count, params IRuledSpace<Town>[] writers)
    {
        var start = await ConvergeAsync(writers);
        foreach (var (number, writer) in writers.Index())
        {
            var post = Literal.Map.Of(("by", await writer.AuthorAsync(Cancel)), ("text", $"{topic} {number}"));
            var keys = Enumerable.Range(1, count - 1).Select(i => $"{topic} {number} {i}").Prepend(topic);
            var payloads = keys.Select(key => SpacePayloads.Transact([], [("Posts", RuledPayloads.Put(key, post))], isReviewed: true));
            await (await ObjectOfAsync(writer)).At(start).ApplyAllAsync([.. payloads.Select(payload => new SpaceMessages.Write(payload))], Cancel);
        }
        await ConvergeAsync(writers);
    }

    private async Task<Position> ConvergeAsync(params IRuledSpace<Town>[] members)
    {
        ObjectHandle[] copies = [await _relay.OpenAsync(_id, Cancel), .. await Task.WhenAll(members.Select(ObjectOfAsync))];
        Position[] heads = [];
        await Eventually.Holds(async () =>
        {
            heads = await Task.WhenAll(copies.Select(async copy => (await copy.StatusAsync(Cancel)).Frontier));
            return heads.All(heads[0].Equals);
        }, "all copies have the same entries");
        return heads[0];
    }

    // The calls of the first screen of samples/Coop.
    private static async Task ReadFirstScreenAsync(IRuledSpace<Town> town)
    {
        var (me, posts) = (await town.AuthorAsync(Cancel), town.Map(t => t.Posts));
        var newest = await posts.Where(post => post.ReplyTo == null).OrderByDescending(post => post.Text).Take(20).ToListAsync(Cancel);
        Assert.Equal(20, newest.Count);
        foreach (var (key, _) in newest)
        {
            await posts.Where(post => post.ReplyTo == key).ToListAsync(Cancel);
            await town.IsFinalAsync(t => t.Posts, key, Cancel);
            await town.WhyRefusedAsync((t, tx) => tx.Set(t.Posts, key, post => post.Text, "edited"), Cancel);
        }
        Assert.Contains(await (await ObjectOfAsync(town)).MembersAsync(Cancel), member => member.Person.ToString() == me);
        Assert.Equal(2 * Rounds, (await town.WatchReviewAsync(Cancel).FirstAsync(Cancel)).Count);
        Assert.True((await town.SealerAsync(Cancel)).MayWrite);
        // One photo makes each start scan the space for attachments.
        await (await ObjectOfAsync(town)).AskAsync<NamingMessages.Naming>(new NamingMessages.GetNamed(null, [], InFull: false), null, Cancel);
    }

    private static async Task<ObjectHandle> ObjectOfAsync(IRuledSpace<Town> town) => (await town.SpaceAsync(Cancel)).Object;

    private async Task<long> DecryptionsAsync(Running app) => (await ProbeAsync(app)).Decryptions;

    private async Task<Probe> ProbeAsync(Running app)
    {
        var probe = new Probe();
        await new ObjectHandle(app.Objects, _id).ApplyAsync(probe, Cancel);
        return probe;
    }

    private async Task<Running> StartAsync(string name, bool isNode = false)
    {
        if (!isNode)
        {
            var peer = Start(name, _relay);
            return new(peer, peer.Opened.Device, peer.Opened,
                () => peer.RuledSpaceAsync<Town>("town", Town.Rules), link => peer.JoinSpaceAsync<Town>("town", link));
        }
        var node = await HhsNode.StartAsync(new() { DataDirectory = FolderOf(name), Peers = [_relay.Address()] }, null, Cancel);
        return new(node, node.Device, node.Runtime.Client,
            () => node.RuledSpaceAsync<Town>("town", Town.Rules), link => node.JoinSpaceAsync<Town>("town", link));
    }

    private sealed record Running(
        IAsyncDisposable App, Device Device, IObjectHost Objects,
        Func<Task<IRuledSpace<Town>>> OpenAsync, Func<string, Task<IRuledSpace<Town>>> JoinAsync) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => App.DisposeAsync();
    }

    // A command that writes nothing. A query would open the contents.
    private sealed class Probe : IMemberCommand
    {
        public long Decryptions { get; private set; }

        public bool IsOpen { get; private set; }

        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            (Decryptions, IsOpen, why) = (members.Outer.Decryptions, members.Outline is null, default);
            return [];
        }
    }

    private const int Rounds = 3, Few = 19;
}
