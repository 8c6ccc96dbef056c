using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Private objects as pages use them.</summary>
public sealed class MemberCallsTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_page_adds_a_node_to_an_encrypted_map_reads_its_writes_and_removes_it_again()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        var notes = await DoAsync(tab, "peer.named", ("name", "notes"), ("type", "record"), ("private", true));
        Assert.Equal("record", notes.Text("type"));
        (string, Literal)[] about = [("id", notes["id"]!), ("private", true)];
        await CallTable.InvokeAsync(tab, "map.put", Literal.Map.Of([("key", "a"), ("item", "zebra"), .. about]));
        Assert.Equal(notes["id"], (await DoAsync(tab, "peer.named", ("name", "notes"), ("type", "record"), ("private", true)))["id"]);

        var copy = await node.FollowAsync<RecordHandle>(Model.Hashing.ContentHash.Parse(notes.Text("id")!));
        await copy.WhenHereAsync();
        await Assert.ThrowsAsync<HhsException>(() => copy.FieldsAsync());
        await CallTable.InvokeAsync(tab, "members.add", Literal.Map.Of([("card", await node.Devices.CardAsync()), .. about]));
        await foreach (var _ in copy.ChangesAsync()) break;
        await copy.SetAsync("b", "lion");
        await Eventually.Holds(async () => ((Literal.Array)await CallTable.InvokeAsync(tab, "record.all", Literal.Map.Of(about))).Items.Length == 2, "the page has what the node wrote");

        var members = (Literal.Array)await CallTable.InvokeAsync(tab, "members.all", Literal.Map.Of(about));
        var other = members.Items.ToArray().Cast<Literal.Map>().Single(one => one.Text("right") == "write");
        Assert.Equal(new Literal.Array(node.KeyId.ToString()), other["devices"]);
        await CallTable.InvokeAsync(tab, "members.remove", Literal.Map.Of([("key", other["person"]!), .. about]));
        Assert.Single(((Literal.Array)await CallTable.InvokeAsync(tab, "members.all", Literal.Map.Of(about))).Items.ToArray());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_is_notified_when_its_access_changes_and_of_the_member_who_ended_it()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(node.Address());
        var hers = (await node.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: cancel)).Object;
        (string, Literal) about = ("id", hers.Id.ToString());
        await using var told = PageChanges.WatchAsync(tab, Literal.Map.Of(about, ("as", "access")), cancel).GetAsyncEnumerator(cancel);
        Assert.Equal("none", (await NextAsync()).Text("access"));
        await hers.AddMemberAsync(((Literal.String)await CallTable.InvokeAsync(tab, "person.card", Literal.Map.Empty)).Value, MemberRight.Read, cancel);
        Assert.Equal("read", (await NextAsync()).Text("access"));

        var members = await hers.MembersAsync(cancel);
        await hers.RemoveMemberAsync(members.Single(one => one.Right == MemberRight.Read).Person, cancel);
        var ended = await NextAsync();
        Assert.Equal(("ended", members.Single(one => one.Right == MemberRight.Own).Person.ToString()), (ended.Text("access"), ended.Text("by")));
        Assert.Equal("ended", (await DoAsync(tab, "object.status", about)).Text("access"));

        async Task<Literal.Map> NextAsync() => await told.MoveNextAsync() ? (Literal.Map)told.Current : Literal.Map.Empty;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lost_device_can_be_removed_right_after_the_first_encrypted_object_was_created()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        var diary = await DoAsync(tab, "peer.create", ("type", "text"), ("private", true));
        var words = await CallTable.InvokeAsync(tab, "person.words", Literal.Map.Empty);
        var card = Card.Create(new(OwnDevices.ParsePhrase(((Literal.String)words).Value)), new(SecretKey.Generate(SystemRandom.Instance)));
        await CallTable.InvokeAsync(tab, "members.add", Literal.Map.Of(("id", diary["id"]!), ("card", CardText.Write(card))));
        string lost = card.Device.KeyId.ToString();
        Assert.Equal(new Literal.Array(diary["id"]!), await CallTable.InvokeAsync(tab, "person.removeDevice", Literal.Map.Of(("words", words), ("key", lost))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Membership_changes_are_listed_and_can_be_previewed_and_undone()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        var diary = await DoAsync(tab, "peer.create", ("type", "text"), ("private", true));
        (string, Literal) about = ("id", diary["id"]!);
        string card = CardText.Write(new DeviceUser(new MemoryJournal(), SecretKey.Generate(SystemRandom.Instance)).GetOrCreate().Card);
        await CallTable.InvokeAsync(tab, "members.add", Literal.Map.Of(about, ("card", card), ("right", "read")));

        var change = (Literal.Map)Assert.Single(((Literal.Array)await CallTable.InvokeAsync(tab, "members.changes", Literal.Map.Of(about))).Items.ToArray());
        Assert.Equal(tab.Identity.KeyId.ToString(), change.Text("device"));
        var said = (Literal.Map)Assert.Single(((Literal.Array)change["changes"]!).Items.ToArray());
        Assert.Equal(("gives", "read"), (said.Text("what"), said.Text("right")));
        foreach (bool isPreview in (bool[])[true, false])
        {
            var comes = await DoAsync(tab, "members.undo", about, ("key", change["person"]!), ("preview", isPreview));
            Assert.Equal((2, 1), (((Literal.Array)comes["before"]!).Items.Length, ((Literal.Array)comes["after"]!).Items.Length));
            Assert.Equal(isPreview ? 2 : 1, ((Literal.Array)await CallTable.InvokeAsync(tab, "members.all", Literal.Map.Of(about))).Items.Length);
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_recovery_phrase_gives_a_second_page_the_encrypted_text_of_the_first()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using LoopPeer laptop = new(new MemoryJournal(), WebSocketFrames.ConnectAsync), phone = new(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        foreach (var tab in (LoopPeer[])[laptop, phone]) tab.AddPeer(node.Address());
        var diary = await DoAsync(laptop, "peer.create", ("type", "text"), ("private", true));
        await CallTable.InvokeAsync(laptop, "text.insert", Literal.Map.Of(("id", diary["id"]!), ("index", 0), ("text", "zebra")));
        var words = await CallTable.InvokeAsync(laptop, "person.words", Literal.Map.Empty);
        Assert.Equal(24, ((Literal.String)words).Value.Split(' ').Length);
        await CallTable.InvokeAsync(laptop, "person.forget", Literal.Map.Empty);
        Assert.Equal(CallResults.Null, await CallTable.InvokeAsync(laptop, "person.words", Literal.Map.Empty));

        var there = await DoAsync(phone, "object.whenHere", ("id", diary["id"]!));
        Assert.Equal("", there.Text("type"));
        await CallTable.InvokeAsync(phone, "object.whenSynced", Literal.Map.Of(("id", diary["id"]!)));
        Assert.Equal(new Literal.Array(diary["id"]!), await CallTable.InvokeAsync(phone, "person.addDevice", Literal.Map.Of(("words", words))));
        Assert.Equal("zebra", (await DoAsync(phone, "text.all", ("id", diary["id"]!))).Text("value"));
        Assert.Equal("text", (await DoAsync(phone, "object.status", ("id", diary["id"]!))).Text("type"));
        var device = phone.Identity.KeyId.ToString();
        Assert.Equal(new Literal.Array(diary["id"]!), await CallTable.InvokeAsync(phone, "person.removeDevice", Literal.Map.Of(("words", words), ("key", device))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_accepted_offline_lets_a_page_read_and_write_an_encrypted_map_but_not_revoke_the_invitation()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using LoopPeer laptop = new(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var kept = new MemoryJournal();
        laptop.AddPeer(node.Address());
        var notes = await DoAsync(laptop, "peer.named", ("name", "notes"), ("type", "record"), ("private", true));
        await CallTable.InvokeAsync(laptop, "map.put", Literal.Map.Of(("id", notes["id"]!), ("key", "a"), ("item", "zebra")));
        await CallTable.InvokeAsync(laptop, "object.whenSynced", Literal.Map.Of(("id", notes["id"]!)));
        var invitation = await CallTable.InvokeAsync(laptop, "members.invite", Literal.Map.Of(("id", notes["id"]!), ("right", "write")));
        var link = (Literal.Map)Assert.Single(((Literal.Array)await CallTable.InvokeAsync(laptop, "members.links", Literal.Map.Of(("id", notes["id"]!)))).Items.ToArray());

        await using (var offline = new LoopPeer(kept, _ => throw new IOException("nobody is there")))
            await DoAsync(offline, "peer.join", ("invitation", invitation), ("name", "notes"));
        await using var phone = new LoopPeer(kept, WebSocketFrames.ConnectAsync);   // it was closed, and is opened again
        (string, Literal)[] about = [("id", notes["id"]!), ("private", true)];
        await Eventually.Holds(async () => await ReadAsync(phone) == 1, "the other page reads");
        await CallTable.InvokeAsync(phone, "map.put", Literal.Map.Of([("key", "b"), ("item", "lion"), .. about]));
        await Eventually.Holds(async () => await ReadAsync(laptop) == 2, "and writes");
        await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(phone, "members.close", Literal.Map.Of([("key", link["link"]!), .. about])));
        await CallTable.InvokeAsync(laptop, "members.close", Literal.Map.Of([("key", link["link"]!), .. about]));
        foreach (var wrong in (Literal[])["manage", "all"])
            await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(laptop, "members.invite", Literal.Map.Of([("right", wrong), .. about])));

        async Task<int> ReadAsync(LoopPeer page)
        {
            try
            {
                return ((Literal.Array)await CallTable.InvokeAsync(page, "record.all", Literal.Map.Of(about))).Items.Length;
            }
            catch (HhsException)   // not here yet, or not in
            {
                return 0;
            }
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Calls_for_encrypted_objects_refuse_an_unencrypted_object()
    {
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        var open = await DoAsync(tab, "peer.named", ("name", "notes"), ("type", "set"));
        foreach (var wrong in (Func<Task>[])[
            () => DoAsync(tab, "peer.named", ("name", "notes"), ("type", "set"), ("private", true)),
            () => DoAsync(tab, "set.add", ("id", open["id"]!), ("element", "secret"), ("private", true)),
            () => DoAsync(tab, "peer.create", ("type", "space"), ("private", true)),
            () => DoAsync(tab, "members.all", ("id", open["id"]!)),
            () => DoAsync(tab, "members.add", ("id", open["id"]!), ("card", "hhs-card:x"), ("right", "own"))])
            await Assert.ThrowsAsync<HhsException>(wrong);
        Assert.Single(tab.Journal.Objects);
    }

    private static async Task<Literal.Map> DoAsync(LoopPeer tab, string call, params (string, Literal)[] arguments) =>
        (Literal.Map)await CallTable.InvokeAsync(tab, call, Literal.Map.Of(arguments));
}
