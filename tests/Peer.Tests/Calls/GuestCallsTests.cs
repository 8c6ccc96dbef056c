using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Private;
using Hhs.Loop;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Guests, names and late texts as pages use them, and a page that is opened while it owes a key.</summary>
public sealed class GuestCallsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pending_key_request_is_answered_after_a_reload_whether_or_not_the_page_opens_the_object(bool opens)
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        var id = await ann.OweKeyAsync(carol);
        long before = ann.Entries(id);
        if (opens) ann.MarkAsTended(id);
        await using (var tab = await PageOfAsync(ann))
        {
            if (opens) await tab.FollowAsync(id);
            await Eventually.Holds(() => ann.Entries(id) > before, "the page has answered");
        }
        await ann.RestartAsync(new() { IsOffline = true });
        await carol.HearAsync(id, ann);
        Assert.Equal("zebras", await carol.ReadAsync(id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_lists_a_late_guest_restores_the_text_of_that_guest_and_adds_and_removes_the_guest_by_device_key()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), bob = await OfflineDevice.StartAsync();
        var diary = (await ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        var link = await ann.OpenLinkAsync(diary.Id, new(MemberRight.Write, Uses: 1, Expires: null, For: null));
        await bob.ComeInAsync(diary.Id, link, ann);
        await bob.WriteAsync(diary.Id, "late");
        string closing = (await diary.CloseLinkAsync(link.KeyId, Cancel)).ToString(), person = bob.Person.ToString(), device = bob.KeyId.ToString();
        await ann.HearAsync(diary.Id, bob);
        await using var tab = await PageOfAsync(ann);

        await DoAsync("person.name", ("key", person), ("name", "Bob"));
        Assert.Equal(["Bob"], await NamesAsync("members.late"));
        foreach (bool isPreview in (bool[])[true, false])
        {
            var comes = (Literal.Map)await DoAsync("members.restoreTexts", ("entry", closing), ("preview", isPreview));
            Assert.Equal(new Literal.Array(person), comes["writers"]);
            Assert.Equal(isPreview ? "" : "late", ((Literal.Map)await DoAsync("text.all")).Text("value"));
        }
        Assert.Empty(await NamesAsync("members.all"));
        await DoAsync("members.add", ("card", device));
        Assert.Equal(["Bob"], await NamesAsync("members.all"));
        await DoAsync("members.remove", ("key", device));
        Assert.Empty(await NamesAsync("members.all"));
        await Assert.ThrowsAsync<HhsException>(() => DoAsync("members.remove", ("key", link.KeyId.ToString())));

        Task<Literal> DoAsync(string call, params (string, Literal)[] arguments) =>
            CallTable.InvokeAsync(tab, call, Literal.Map.Of([("id", diary.Id.ToString()), .. arguments]));

        async Task<IEnumerable<string>> NamesAsync(string call) =>
            ((Literal.Array)await DoAsync(call)).Items.ToArray().Select(one => ((Literal.Map)one).Text("name")).OfType<string>();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_gets_the_name_for_which_the_page_created_the_invitation()
    {
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        await using var tab = new LoopPeer(new Hhs.Replicas.MemoryJournal(), WebSocketFrames.ConnectAsync);
        tab.AddPeer(relay.Address());
        var made = (Literal.Map)await CallTable.InvokeAsync(tab, "peer.create", Literal.Map.Of(("type", "text"), ("private", true)));
        var about = Literal.Map.Of(("id", made["id"]!));
        var asked = about.With("right", "write").With("for", "Bob").With("expires", 86_400);
        await CallTable.InvokeAsync(tab, "object.whenSynced", about);
        foreach (var wrong in (Literal.Map[])[asked.With("uses", 2), asked.With("expires", 0), asked.With("for", ""), asked.Without("right")])
            await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(tab, "members.invite", wrong));
        var invitation = (Literal.String)await CallTable.InvokeAsync(tab, "members.invite", asked);
        Assert.NotNull(Assert.Single(await tab.KeyUpkeep.Notes.LinksAsync()).ExpiresAt);

        await bob.JoinAsync(invitation.Value, Cancel);
        await Eventually.Holds(async () => (await CallTable.InvokeAsync(tab, "members.all", about)) is Literal.Array all
            && all.Items.ToArray().Any(one => ((Literal.Map)one).Text("name") == "Bob"), "the guest is Bob");
    }

    private static async Task<LoopPeer> PageOfAsync(OfflineDevice device)
    {
        await device.DisposeAsync();
        return new(device.Store, _ => throw new IOException("nobody is there"), environment: PeerEnvironment.Default with { Identity = device.Identity });
    }
}
