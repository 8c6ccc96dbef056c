using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Roles, owners and leaving in a private collection.</summary>
[Trait("Category", "Long")]
public sealed class MemberRoleTests : SharingUsers
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_manager_who_becomes_a_writer_keeps_a_write_that_was_made_offline(bool isNode)
    {
        var ann = await FounderAsync(isNode);
        var bob = await GuestAsync(ann, "Bob");
        var (group, person) = (await ann.GroupAsync(), await bob.Devices.PersonIdAsync());
        await group.SetMemberRightAsync(person, MemberRight.Manage);
        await bob.SeesRightAsync(bob, MemberRight.Manage);
        bob.Line.Hold();
        await bob.Forum.PutAsync("minutes", "offline");

        await group.SetMemberRightAsync(person, MemberRight.Write);

        bob.Line.Release();
        await ann.ReadsAsync("minutes");
        await bob.SeesRightAsync(bob, MemberRight.Write);
        await group.SetMemberRightAsync(person, MemberRight.Read);
        await bob.SeesRightAsync(bob, MemberRight.Read);
        Assert.Equal(("offline", "offline"), (await ann.Forum.GetAsync("minutes"), await bob.Forum.GetAsync("minutes")));
        Assert.Contains("may not write", await RefusalAsync(bob.Forum.PutAsync("more", "")), StringComparison.Ordinal);
        var lowering = group.SetMemberRightAsync(await ann.Devices.PersonIdAsync(), MemberRight.Read);
        Assert.Contains("an owner", await RefusalAsync(lowering), StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_second_owner_appoints_a_manager_while_the_creator_is_away(bool isNode)
    {
        var (ann, bob) = (await UserAsync("Ann", isNode), await UserAsync("Bob", isNode));
        await ann.Members.CreateAsync<RecordHandle>("forum", [await bob.Devices.OwnerCardAsync()]);
        await ann.Forum.PutAsync("welcome", "hello");
        await ann.SyncAsync();
        string invitation = await ann.Forum.InviteAsync(MemberRight.Read);
        await ann.App.DisposeAsync();
        await bob.Forum.JoinAsync(invitation);
        var cy = await GuestAsync(bob, "Cy");

        await (await bob.GroupAsync()).SetMemberRightAsync(await cy.Devices.PersonIdAsync(), MemberRight.Manage);

        await cy.SeesRightAsync(cy, MemberRight.Manage);
        Assert.Equal((MemberRight.Own, "hello"), (await cy.RightOfAsync(bob), await bob.Forum.GetAsync("welcome")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_has_at_most_eight_owners_with_valid_owner_cards_and_needs_a_free_name()
    {
        var ann = Start("Ann");
        string[] cards = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Start($"owner {i}").Devices.OwnerCardAsync()));

        Assert.Contains("at most 8", await RefusalAsync(ann.Members.CreateAsync<TextHandle>("notes", cards)), StringComparison.Ordinal);
        foreach (string bad in (string[])[await ann.Devices.CardAsync(), cards[0][..^8], "hhs-owner:e30", "hhs-owner:!"])
            Assert.Contains("owner card", await RefusalAsync(ann.Members.CreateAsync<TextHandle>("notes", [bad])), StringComparison.Ordinal);
        Assert.Contains("cannot be private", await RefusalAsync(ann.Members.CreateAsync<SpaceHandle>("notes", [])), StringComparison.Ordinal);
        var notes = await ann.Members.CreateAsync<TextHandle>("notes", [.. cards[1..], cards[1], await ann.Devices.OwnerCardAsync()]);
        Assert.Equal(8, (await notes.Object.MembersAsync()).Count(member => member is { Right: MemberRight.Own, Devices.Count: 1 }));
        Assert.Contains("exists already", await RefusalAsync(ann.Members.CreateAsync<TextHandle>("notes", [])), StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(MemberRight.Read)]
    [InlineData(MemberRight.Write)]
    public async Task A_member_who_leaves_is_removed_by_the_next_sync_of_a_manager_and_stays_when_added_again(MemberRight right)
    {
        var ann = await FounderAsync();
        var bob = await GuestAsync(ann, "Bob", right);
        var (group, person) = (await ann.GroupAsync(), await bob.Devices.PersonIdAsync());
        if (right == MemberRight.Write) await bob.Forum.PutAsync("farewell", "bye");

        await (await bob.GroupAsync()).RemoveMemberAsync(person);
        await bob.SyncAsync();
        await ann.SyncAsync();

        Assert.Single(await group.MembersAsync());
        Assert.Equal(right == MemberRight.Write ? 2 : 1, await ann.Forum.CountAsync());
        await bob.SeesRightAsync(bob, null);
        string refusal = await RefusalAsync(bob.Forum.JoinAsync(await ann.Forum.InviteAsync(right)));
        Assert.Contains($"ask a manager to add your id, {person}", refusal, StringComparison.Ordinal);
        await group.AddKnownMemberAsync(person, right);
        await group.ApplyAsync(new LinkMessages.Tend());
        Assert.Equal(right, await ann.RightOfAsync(bob));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_creates_an_object_with_a_second_owner_and_lowers_a_role()
    {
        var (ann, bob, cy) = (Start("Ann"), Start("Bob"), Start("Cy"));
        var owners = new Literal.Array(await CallAsync(bob, "person.ownerCard"));
        await CallAsync(ann, "members.create", ("type", "record"), ("name", "forum"), ("private", true), ("owners", owners));
        var group = (await ann.Map<string>("forum", isPrivate: true).RecordAsync()).Object;
        await group.AddMemberAsync(await cy.Devices.CardAsync(), MemberRight.Manage);

        await CallAsync(ann, "members.setRight", ("id", $"{group.Id}"), ("key", await CallAsync(cy, "person.id")), ("right", "read"));

        Assert.Equal([MemberRight.Read, MemberRight.Own, MemberRight.Own], (await group.MembersAsync()).Select(member => member.Right).Order());

        static Task<Literal> CallAsync(HhsPeer page, string name, params (string, Literal)[] arguments) =>
            CallTable.InvokeAsync(page.Opened, name, Literal.Map.Of(arguments));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reader_who_opens_an_invitation_to_write_becomes_a_writer_by_the_next_sync_of_a_manager()
    {
        var ann = await FounderAsync();
        var bob = await GuestAsync(ann, "Bob", MemberRight.Read);
        var (group, invitation) = (await ann.GroupAsync(), await ann.Forum.InviteAsync(MemberRight.Write));
        string older = await ann.Forum.InviteAsync(MemberRight.Write, uses: 5);
        await bob.SyncAsync();

        await bob.Forum.JoinAsync(invitation);
        await bob.SyncAsync();
        await ann.SyncAsync();

        await bob.SyncAsync();
        await bob.Forum.PutAsync("mine", "hello");
        await ann.ReadsAsync("mine");
        Assert.Equal(5, Assert.Single(await group.LinksAsync()).Uses);
        await group.SetMemberRightAsync(await bob.Devices.PersonIdAsync(), MemberRight.Read);
        await bob.SeesRightAsync(bob, MemberRight.Read);
        Assert.Contains("ask for a new one", await RefusalAsync(bob.Forum.JoinAsync(older)), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_request_to_write_without_the_signature_of_the_invitation_is_ignored()
    {
        var ann = await FounderAsync();
        var bob = await GuestAsync(ann, "Bob", MemberRight.Read);
        await ann.Forum.InviteAsync(MemberRight.Write);
        var link = Assert.Single(await (await ann.GroupAsync()).LinksAsync()).Link;
        await bob.SyncAsync();

        ContentHash[] names = [ContentHash.Of("hhs-actors/write/v1"u8), link.Hash, ContentHash.Of("first"u8), ContentHash.Of("second"u8)];
        await (await bob.GroupAsync()).ApplyAsync(new AskForKeys(names));
        await bob.SyncAsync();
        await ann.SyncAsync();

        Assert.Equal(MemberRight.Read, await ann.RightOfAsync(bob));
    }

    private sealed record AskForKeys(ContentHash[] Names) : IMemberCommand
    {
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return [members.RequestKeys(Names, on())];
        }
    }
}
