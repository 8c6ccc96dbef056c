using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A user gets nothing of a collection without access to it, whatever the device knows and asks.</summary>
public sealed class OtherTeamTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_user_of_another_team_gets_no_data_by_id_or_invitation_from_the_server_or_from_a_members_device()
    {
        await using var server = await new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:listen:0"] = "ws://127.0.0.1:0");
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await ann.SaveAsync("secret");
        var ids = ann.Heard.OfType<LoginMessage.Opened>().First().Objects;
        var open = await server.Node.Objects.CreateAsync<RecordHandle>();
        foreach (var id in ids.Append(open.Id)) await bob.Peer.FollowAsync(id);

        // A session asks in order, so the later object shows that the earlier ones were refused.
        await bob.SaveAsync("own", name: "boards/b");
        Assert.DoesNotContain(ids.Append(open.Id), bob.Has);

        await bob.LeaveAsync();
        await bob.Peer.Names.JoinAsync(await server.Boards["a"].InviteAsync(), null);
        bob.Peer.AddPeer(server.Node.Address());
        await Eventually.Holds(() => bob.Has(open.Id), "the node's own port serves an open object");

        var local = await ann.Peer.CreateAsync(RecordPayloads.Create("local"));
        await bob.Peer.FollowAsync(local.Id);
        bob.Meet(ann);
        await Eventually.Holds(() => bob.Has(local.Id), "Ann's device serves an open object");
        foreach (var id in ids) Assert.Empty(await bob.Peer.AttachmentPeers.SyncingPeersAsync(id, default));
        Assert.DoesNotContain(ids, bob.Has);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_copied_file_reference_gives_the_file_only_if_the_user_who_copied_it_may_read_the_file()
    {
        await using var server = await new TeamServer { Rights = { [("eve", "boards/b")] = Access.Write } }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        Attachment secret = await ann.AttachAsync(), shared = await ann.AttachAsync();
        await ann.SaveAsync("secret", secret);
        await ann.SaveAsync("shared", shared);
        await bob.OpenAsync("boards/b");
        Assert.Equal(TransferOutcome.No, await bob.FetchAsync(secret));

        await bob.SaveAsync("stolen", secret, "boards/b");
        await Eventually.Holds(() => new AttachmentRecords(server.Node.Journal).Find(secret.Id) is { Referrers.Count: 2 }, "the server has seen the copy");
        await eve.OpenAsync();
        await eve.SaveAsync("passed on", shared, "boards/b");

        await Eventually.Holds(async () => await bob.FetchAsync(shared) == TransferOutcome.Whole, "Bob has what Eve has passed on");
        Assert.Equal(TransferOutcome.No, await bob.FetchAsync(secret));
        Assert.False(bob.Has(secret.Id));
        await Eventually.Holds(async () => await eve.FetchAsync(secret) == TransferOutcome.Whole, "team A has its file");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_user_who_has_changed_teams_is_told_and_gets_no_new_entry_file_or_presence()
    {
        await using var server = await new TeamServer { Rights = { [("eve", "boards/b")] = Access.Write } }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        await using var vic = await UserDevice.LogInAsync(server, "vic");
        await ann.SaveAsync("old");
        ObjectPresence ofAnn = await PresenceAsync(ann), ofEve = await PresenceAsync(eve), ofVic = await PresenceAsync(vic);
        await ofAnn.SetAsync(Literal.Map.Of(("at", "old")));
        await ofEve.ChangesAsync().FirstAsync(people => IsAt(people, "old"));

        await server.GiveAsync("eve", Access.None);
        var file = await ann.AttachAsync();
        await ann.SaveAsync("new", file);
        await ofAnn.SetAsync(Literal.Map.Of(("at", "new")));
        await ofVic.ChangesAsync().FirstAsync(people => IsAt(people, "new"));
        await vic.SeesAsync("new");
        await Eventually.Holds(async () => await vic.FetchAsync(file) == TransferOutcome.Whole, "the viewer has the file");

        await eve.WhenAsync(state => state.Access == Access.None);
        await eve.SaveAsync("later", name: "boards/b");
        Assert.Equal(TransferOutcome.No, await eve.FetchAsync(file));
        Assert.Equal(["old"], await eve.TitlesAsync());
        Assert.False(IsAt(await ofEve.ChangesAsync().FirstAsync(), "new"));

        await server.GiveAsync("eve", Access.Read);
        await eve.SeesAsync("new");

        static async Task<ObjectPresence> PresenceAsync(UserDevice device) => (await (await device.OpenAsync()).RecordAsync()).Object.Presence;

        static bool IsAt(IReadOnlyList<PresentPerson> people, string place) => people.Any(person => person.Value.Text("at") == place);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task No_other_spelling_of_a_name_bypasses_the_access_callback_and_refusals_do_not_reveal_whether_a_collection_exists()
    {
        const string closed = "boards/caf\u00e9";
        await using var server = await new TeamServer { Callback = (string name) => name is closed or "boards/none" ? Access.None : Access.Write }.StartAsync();
        await server.Boards["caf\u00e9"].AddAsync(new("secret"));
        var id = (await server.Boards["caf\u00e9"].RecordAsync()).Id;
        await using var bob = await UserDevice.LogInAsync(server, "bob");

        string[] names =
        [
            closed, "boards/none", "boards/cafe\u0301", $"{closed} ", $" {closed}", $"{closed}\u200b", "boards/ca\u00adf\u00e9", $"{closed}\t", $"{closed}\0",
            $"{id}", "boards/", "boards", "", "other/a", $"boards/{new string('a', 200)}",
        ];
        foreach (string name in names)
            Assert.Equal(new LoginMessage.Opened(name, Access.None, "", []).ToBytes(), (await bob.AskAsync(new(name))).ToBytes());

        Assert.DoesNotContain(id, Assert.IsType<LoginMessage.Opened>(await bob.AskAsync(new("boards/CAF\u00c9"))).Objects);
        Assert.Equal(["CAF\u00c9", "caf\u00e9"], await server.Boards.NamesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_key_of_another_users_device_is_refused_as_a_device_and_as_a_writer()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var bob = await UserDevice.LogInAsync(server, "bob");
        await ann.SaveAsync("bread");
        var (ofAnn, ofBob, fresh) = (ann.Peer.Identity, bob.Peer.Identity.KeyId, SecretKey.FromSeed(ContentHash.Of("fresh"u8).ToBytes()));

        Assert.Contains("another user", await TroubleAsync(LoginMessage.Open.By("boards/b", ofAnn, ofBob)));
        Assert.Contains("not proved", await TroubleAsync(LoginMessage.Open.By("boards/b", fresh, ofAnn.KeyId)));
        Assert.Contains("not proved", await TroubleAsync(LoginMessage.Open.By("boards/b", fresh, ofBob) with { Writer = ofAnn.PublicKey }));
        Assert.Equal(Access.Write, Assert.IsType<LoginMessage.Opened>(await bob.AskAsync(LoginMessage.Open.By("boards/b", fresh, ofBob))).Access);

        // Bob logs in with Ann's key in an empty store.
        await ann.LeaveAsync();
        await using var thief = await UserDevice.LogInAsync(server, "bob", identity: ofAnn);
        Assert.Contains("another user", (await Assert.ThrowsAsync<HhsException>(() => thief.OpenAsync("boards/b"))).Message);
        await thief.LeaveAsync();
        await ann.ComeBackAsync(server);
        await ann.SaveAsync("milk");
        Assert.Equal(["bread", "milk"], await server.TitlesAsync());

        async Task<string> TroubleAsync(LoginMessage.Open open) => Assert.IsType<LoginMessage.Trouble>(await bob.AskAsync(open)).Why;
    }
}
