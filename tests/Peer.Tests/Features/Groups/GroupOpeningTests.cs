using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Apps found and open groups by their names, and keep them apart from spaces.</summary>
public sealed class GroupOpeningTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_default_sealer_is_a_configured_relay_and_otherwise_this_device()
    {
        var (relay, friend) = (await RelayAsync(), await NodeAsync("friend"));
        var (ann, bob) = (await NodeAsync("ann", friend, relay), Start("bob", friend));
        Assert.Equal($"{relay.KeyId}", (await (await OpenAsync(ann.Groups)).StatusAsync(Cancel)).Sealer);
        var ofBob = await OpenAsync(bob.Groups);
        Assert.Equal(($"{bob.KeyId}", true), ((await ofBob.StatusAsync(Cancel)).Sealer, (await ofBob.StatusAsync(Cancel)).IsSealer));
        await FinalAsync(PostAsync(ofBob, "sealed here"));

        var named = await Start("eve").Groups.OpenAsync<Club>("club", Rules, sealer: $"{relay.Address()}", Cancel);
        await FinalAsync(PostAsync(named, "sealed by a relay that is not configured"));
        await RefusedAsync("address or key id", () => bob.Groups.OpenAsync<Club>("other", Rules, sealer: "my relay", Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task While_the_relay_is_away_a_group_is_founded_only_with_a_named_sealer()
    {
        var relay = await StoringRelayAsync();
        var address = relay.Address();
        await relay.DisposeAsync();
        var ann = Ended(await HhsNode.StartAsync(new() { Peers = [address], Objects = new() { FetchTimeout = TimeSpan.FromSeconds(0.25) } }));
        await RefusedAsync("name the sealer", () => OpenAsync(ann.Groups));
        Assert.Equal(DeviceGroups.NoGroup, (await Assert.ThrowsAsync<HhsException>(() => ann.Groups.OpenAsync<Club>("club", cancel: Cancel))).Why);

        var club = await ann.Groups.OpenAsync<Club>("club", Rules, sealer: $"{address.KeyId}", Cancel);
        var post = await PostAsync(club, "offline");
        Assert.Equal(["offline"], await TextsAsync(await OpenAsync(ann.Groups)));
        ann.Peers.Add((await StoringRelayAsync()).Address());
        Assert.True(await post.WhenFinalAsync(Cancel));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Opening_a_name_several_times_at_once_founds_one_group(bool isNode)
    {
        var groups = isNode ? (await NodeAsync("ann")).Groups : Start("ann").Groups;
        var clubs = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() => OpenAsync(groups))));
        Assert.Single(clubs.DistinctBy(club => (club.Id, club.Me)));
        await Task.WhenAll(clubs.Select((club, number) => FinalAsync(PostAsync(club, $"{number}"))));
        Assert.Equal(["0", "1", "2", "3"], await TextsAsync(clubs[0]));
        Assert.Empty(Warnings);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Opening_finishes_a_founding_that_stopped_before_the_rules_were_written()
    {
        var ann = await NodeAsync("ann");
        var payload = new DeviceGroups(ann.Device).NewPayload(ann.KeyId);
        var unfinished = await ann.Device.OpenGroupAsync("club", replacesRefused: false, () => payload, _ => Task.CompletedTask, Cancel);
        await ann.DisposeAsync();

        var club = await OpenAsync((await NodeAsync("ann")).Groups);
        Assert.Equal(unfinished.Id, club.Id);
        await FinalAsync(PostAsync(club, "first"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_replaces_an_unused_group_of_that_name_but_hides_none_with_writes()
    {
        var ofAnn = await OpenAsync((await NodeAsync("ann")).Groups);
        string invitation = await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel);
        HhsPeer bob = Start("bob"), eve = Start("eve");
        await PostAsync(await OpenAsync(eve.Groups), "mine");
        await RefusedAsync("join under another name", () => JoinAsync(eve.Groups, invitation));

        await OpenAsync(bob.Groups);
        await JoinAsync(bob.Groups, invitation);
        Assert.Equal(ofAnn.Id, (await OpenAsync(bob.Groups)).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_calls_for_groups_and_those_for_other_objects_refuse_each_others_names_and_invitations()
    {
        var (ann, bob) = (await NodeAsync("ann"), Start("bob"));
        var club = await OpenAsync(ann.Groups);
        string toClub = await club.InviteAsync(MemberRight.Write, cancel: Cancel);

        await RefusedAsync("Groups.OpenAsync", () => ann.MapAsync<Post>("club", cancel: Cancel));
        await RefusedAsync("Groups.OpenAsync", () => ann.SpaceAsync("club", cancel: Cancel));
        await RefusedAsync("Groups.JoinAsync", () => bob.Map<Post>("posts").JoinAsync(toClub, Cancel));
        await bob.TextAsync("notes", cancel: Cancel);
        await RefusedAsync("not a group", () => bob.Groups.OpenAsync<Club>("notes", Rules, cancel: Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Calls_that_do_not_apply_to_a_group_are_refused_with_advice()
    {
        var ann = await NodeAsync("ann");
        var club = await OpenAsync(ann.Groups);
        var space = await ann.OpenAsync<SpaceHandle>(club.Id, Cancel);
        await RefusedAsync("by itself", () => space.SealAsync(Cancel));
        await RefusedAsync("are final", () => ann.Members.UndoAsync(club.Id, KeyId.Parse(club.Me), Cancel));
        await RefusedAsync("a group cannot be copied", () => space.Object.AskAsync<object>(new ObjectCopy.Get(null)));
        await RefusedAsync("not a key id", () => club.RemoveAsync("Bob", cancel: Cancel));
        await RefusedAsync("neither a member", () => club.RemoveAsync($"{club.Id}", cancel: Cancel));
        await RefusedAsync("no such invitation", () => club.CloseLinkAsync(club.Me, Cancel));
        var invitation = ObjectInvitations.Read(await club.InviteAsync(MemberRight.Read, cancel: Cancel));
        await RefusedAsync("no partial copies", () => Start("bob").Opened.Device.JoinAsync(invitation, "club", part: "all", Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_fields_that_the_rules_leave_out_follow_from_the_records()
    {
        var ann = Start("ann");
        string rules = """
            // Comments and trailing commas are allowed.
            { "maps": { "Posts": { "add": {}, }, "Loans": {}, "Accounts": { "add": {}, "fields": { "minutes": "int", "note": "string?" } } } }
            """;
        string stored = await (await ann.Groups.OpenAsync<Club>("club", rules, cancel: Cancel)).RulesAsync(Cancel);
        Assert.Equal("""
            { "maps": { "Posts": { "fields": { "by": "string", "text": "string", "replyTo": "string?" }, "add": {} }, "Loans": { "fields": { "by": "string" } },
            """, stored[..stored.IndexOf(" \"Accounts", StringComparison.Ordinal)]);
        Assert.Contains("\"note\"", stored, StringComparison.Ordinal);

        await RefusedAsync("write the 'fields' of Bags", () => ann.Groups.OpenAsync<Store>("store", """{ "maps": { "Bags": {} } }""", cancel: Cancel));
        await RefusedAsync("not valid JSON", () => ann.Groups.OpenAsync<Store>("store", """{ "maps": { "Bags": """, cancel: Cancel));
        Assert.Empty(Warnings);
        await OpenAsync(ann.Groups);
        await Eventually.Holds(() => !Warnings.IsEmpty, "the app is warned");
        Assert.Contains("rules differ", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    private sealed record Bag(object Content);

    private sealed record Store(MapMember<Bag> Bags);
}
