using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The samples of docs/peer-to-peer/sharing.md.</summary>
public sealed class MembersSample
{
    private sealed record Todo(string Text);

    [Fact(Timeout = Hang.Test)]
    public async Task Bob_joins_a_map_by_invitation()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        var todos = ann.Map<Todo>("todos");
        await todos.PutAsync("first", new Todo("bread"));
        string invitation = await todos.InviteAsync();

        var copy = bob.Map<Todo>("todos");   // on Bob's device
        await copy.JoinAsync(invitation);
        await (await copy.RecordAsync()).Object.WhenSyncedAsync();
        Assert.Equal("bread", (await copy.GetAsync("first"))?.Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Bob_joins_a_private_map_with_one_call_and_is_promoted_and_removed()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        var notes = ann.Map<Todo>("notes", isPrivate: true);
        await notes.PutAsync("first", new Todo("bread"));
        string invitation = await notes.InviteAsync(MemberRight.Write, expires: TimeSpan.FromDays(7));

        var shared = bob.Map<Todo>("notes", isPrivate: true);   // on Bob's device
        await shared.JoinAsync(invitation);                     // returns when Bob is a member
        Assert.Equal("bread", (await shared.GetAsync("first"))?.Text);

        var group = await notes.ObjectAsync();
        var bobsId = await bob.Devices.PersonIdAsync();         // the Person of Bob's entry in MembersAsync()
        await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "Ann has heard of Bob");
        await group.SetMemberRightAsync(bobsId, MemberRight.Manage);
        Assert.Equal(MemberRight.Manage, (await group.MembersAsync()).Single(member => member.Person == bobsId).Right);
        await group.RemoveMemberAsync(bobsId);
        Assert.Single(await group.MembersAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Ann_creates_a_map_that_she_owns_together_with_Bob()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings());
        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        string card = await bob.Devices.OwnerCardAsync();       // Bob sends this to Ann
        await ann.Members.CreateAsync<RecordHandle>("coop", [card]);
        var coop = ann.Map<Todo>("coop", isPrivate: true);

        var members = await (await coop.RecordAsync()).Object.MembersAsync();
        Assert.Equal([MemberRight.Own, MemberRight.Own], members.Select(member => member.Right));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_is_invited_by_name_then_renamed_and_removed()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bobs = await HhsNode.StartAsync(new HhsSettings());
        var diary = (await ann.TextAsync("diary", isPrivate: true)).Object;
        string invitation = await diary.InviteForAsync("Bob", MemberRight.Write, expires: TimeSpan.FromDays(7));
        await bobs.JoinAsync(invitation);                            // on Bob's device
        await Eventually.Holds(async () => (await diary.MembersAsync()).Any(member => member.Name == "Bob"), "Ann has heard of Bob");

        var bob = (await diary.MembersAsync()).Single(member => member.Name == "Bob");
        await ann.Members.NameAsync(bob.Person, "Robert");           // on all of Ann's devices
        var removal = await diary.RemoveMemberAsync(bob.Person);     // or by the key of one of Bob's devices
        var back = await ann.Members.RestoreTextsAsync(diary.Id, removal);   // later: what Bob wrote before hearing of it
        Assert.Equal((0, 1), (back.Back.Count, back.After.Count));
    }
}
