using Hhs.Actors.Audiences;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A founder leaves or changes her phrase, an owner undoes a removal, and a manager lies to a newcomer.</summary>
public sealed class GroupOwnerTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_founder_whose_device_seals_can_leave_and_the_new_owner_is_told_to_move_the_group()
    {
        var (ann, bob) = (await NodeAsync("ann"), Start("bob"));
        var ofAnn = await OpenAsync(ann.Groups);
        await FinalAsync(PostAsync(ofAnn, "first"));
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        await ofAnn.SetRightAsync(ofBob.Me, MemberRight.Own, cancel: Cancel);
        await ofAnn.RemoveAsync(ofAnn.Me, cancel: Cancel);
        Assert.Equal([ofAnn.Me], (await TroubleAsync(ofBob, GroupTroubleKind.SealerLeft)).People);
        await FinalAsync(PostAsync(ofBob, "sealed by her device"));

        var relay = await RelayAsync();
        await TakeOverAsync(bob, ofBob, relay);
        Assert.Empty((await ofBob.StatusAsync(Cancel)).Troubles);
        await FinalAsync(PostAsync(ofBob, "moved"));
        Assert.Equal(["first"], await TextsAsync(ofAnn));
        var group = await ann.OpenAsync(ofAnn.Id, Cancel);
        await RefusedAsync("is not an owner's", () => GroupTakeover.TakeOverAsync(group, sealer: null, words: null, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_founders_phrase_reaches_nothing_and_her_takeover_captures_neither_a_member_nor_her_new_device()
    {
        var (relay, hers) = (await RelayAsync(), await RelayAsync());
        var guests = await FoundAsync(relay, "bob", "cat");
        var (founder, oldWords) = await VisitAsync("ann", relay, async (device, club) =>
        {
            await club.SetRightAsync(guests[0], MemberRight.Own, cancel: Cancel);
            return (club.Me, (await device.Devices.WordsAsync(Cancel))!);
        });
        await VisitAsync("bob", relay, async club =>
        {
            await WhenAsync(club, status => status.Access == MemberAccess.Own);
            await club.RemoveAsync(founder, cancel: Cancel);
            await FinalAsync(PostAsync(club, "secret"));
        });
        var (id, words) = await VisitAsync("cat", relay, async (device, club) =>
        {
            await ShowsFinalAsync(club, "first", "secret");
            return (club.Id, (await device.Devices.WordsAsync(Cancel))!);
        });
        await using (var recovered = Start("recovered", relay))
            Assert.DoesNotContain(id, await recovered.Devices.AddAsync(oldWords, Cancel));

        // Ann's device has not seen her removal, and never connects to the true relay again.
        await using (var ann = Start("ann"))
        {
            var club = await OpenAsync(ann.Groups);
            await TakeOverAsync(ann, club, hers);
            await FinalAsync(PostAsync(club, "bait"));
        }
        await using (var cat = Start("cat", hers))
        {
            var club = await OpenAsync(cat.Groups);
            await SyncAsync(cat);
            Assert.Equal($"{relay.KeyId}", (await club.StatusAsync(Cancel)).Sealer);
        }

        // Cat's new device finds her home and the group at Ann's relay first.
        var phone = Start("phone", hers);
        await relay.Peers.OfferToAsync(id, new Audience.Keys([]));
        Assert.DoesNotContain(id, await phone.Devices.AddAsync(words, Cancel));
        var onPhone = await phone.Groups.OpenAsync<Club>("club", cancel: Cancel);
        Assert.False((await WhenAsync(onPhone, status => status.Troubles is [{ Kind: GroupTroubleKind.Behind }])).IsReady);

        await relay.Peers.OfferToAsync(id, new Audience.Everyone());
        await WhenAsync(onPhone, status => status is { IsReady: true, Troubles: [] });
        await ShowsFinalAsync(onPhone, "first", "secret");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_owner_passes_the_group_from_her_old_phrase_to_her_new_one()
    {
        var ann = Start("ann", await RelayAsync());
        var before = await OpenAsync(ann.Groups);
        await FinalAsync(PostAsync(before, "first"));
        var (oldWords, newWords) = ((await ann.Devices.WordsAsync(Cancel))!, await ann.Devices.NewWordsAsync(Cancel));
        var outcome = Assert.Single(await ann.Devices.UseNewWordsAsync(newWords, move: true, cancel: Cancel));
        Assert.Contains($"make your new person an owner, and then remove your old person {before.Me}", outcome.Problem, StringComparison.Ordinal);

        string person = $"{await ann.Devices.PersonIdAsync(Cancel)}";
        await (await ann.FollowAsync(before.Id, Cancel)).AddMemberAsync(await ann.Devices.CardAsync(Cancel), MemberRight.Write, cancel: Cancel);
        await before.SetRightAsync(person, MemberRight.Own, oldWords, Cancel);
        await before.RemoveAsync(before.Me, newWords, Cancel);

        var after = await OpenAsync(ann.Groups);
        Assert.Equal(person, after.Me);
        await FinalAsync(PostAsync(after, "second"));
        await RefusedAsync("is not an owner's", () => TakeOverAsync(ann, after, sealer: null, oldWords));
        await TakeOverAsync(ann, after, sealer: null, newWords);
        Assert.True((await after.StatusAsync(Cancel)).IsSealer);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_doubts_a_returned_person_shares_her_writes_after_she_ends_the_doubt()
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        var guests = await FoundAsync(lost, "mia", "eve");
        await VisitAsync("ann", lost, club => club.SetRightAsync(guests[0], MemberRight.Manage, cancel: Cancel));
        await VisitAsync("mia", lost, async club =>
        {
            await WhenAsync(club, status => status.Access == MemberAccess.Manage);
            await club.RemoveAsync(guests[1], cancel: Cancel);
        });
        await lost.DisposeAsync();

        // The removal cannot be sealed again, because its author is no manager on the new line.
        var ann = Start("ann");
        var ofAnn = await OpenAsync(ann.Groups);
        await TakeOverAsync(ann, ofAnn, next);
        await ofAnn.SetRightAsync(guests[0], MemberRight.Write, cancel: Cancel);
        var mia = Start("mia", next);
        var ofMia = await OpenAsync(mia.Groups);
        await WhenAsync(ofMia, status => status.Access == MemberAccess.Write);
        var seen = await TroubleAsync(ofMia, GroupTroubleKind.Doubts);
        Assert.Contains(guests[1], seen.People);
        var held = await PostAsync(ofMia, "held back");

        await ofMia.EndDoubtsAsync(seen with { Doubts = [.. seen.Doubts.Skip(1)] }, Cancel);
        Assert.Equal([seen.Doubts[0]], (await TroubleAsync(ofMia, GroupTroubleKind.Doubts)).Doubts);
        await ofMia.EndDoubtsAsync(seen, Cancel);
        Assert.True(await held.WhenFinalAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_newcomer_who_has_loaded_a_false_base_is_warned_with_its_authors_name_and_loads_the_true_one()
    {
        var relay = await RelayAsync();
        string liar = (await FoundAsync(relay, "mia"))[0];
        await VisitAsync("ann", relay, club => club.SetRightAsync(liar, MemberRight.Manage, cancel: Cancel));
        string invitation = await VisitAsync("mia", relay, async (mia, club) =>
        {
            await WhenAsync(club, status => status.Access == MemberAccess.Manage);
            await club.InviteAsync(MemberRight.Read, cancel: Cancel);
            await club.CloseLinkAsync(Assert.Single(await club.LinksAsync(Cancel)).Link, Cancel);
            string text = await club.InviteAsync(MemberRight.Write, cancel: Cancel);
            await OnReplicaAsync(mia, club, WriteEmptyBase);
            await Eventually.Holds(() => OnReplicaAsync(mia, club, replica => replica.Roster.Bases.Count == 2), "the false base is sealed");
            return text;
        });
        var cat = Start("cat", relay);
        var ofCat = await JoinAsync(cat.Groups, invitation);
        var group = await cat.FollowAsync(ofCat.Id, Cancel);
        await OwnNotes.Of(group).NameAsync(GroupHandle.ParseKey(liar), "Mia");
        await FinalAsync(PostAsync(ofCat, "of Cat"));
        Assert.Equal(["of Cat"], await TextsAsync(ofCat));

        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        var warning = await TroubleAsync(ofCat, GroupTroubleKind.Contested);
        Assert.Contains("the items that Mia (", warning.Text, StringComparison.Ordinal);
        Assert.Equal(liar, warning.People[0]);
        await Eventually.Holds(() => OnReplicaAsync(cat, ofCat, replica => replica.Roster.Bases.Count == 3), "Ann has answered");
        await GroupTakeover.LoadNewestBaseAsync(group, lose: false, Cancel);
        Assert.Equal(["first", "of Cat"], await TextsAsync(ofCat));
        Assert.Equal(await TextsAsync(ofAnn), await TextsAsync(ofCat));
    }

    // The liar's own device must take the base for true, or it would contest it.
    private static bool WriteEmptyBase(GroupReplica replica)
    {
        var reader = replica.Parts.Reader;
        reader.Replace(new(replica.PresentChapter, new(GroupItems.Empty(reader.Final!.State.Items.Rules), [])), isRewind: false);
        replica.Parts.BaseWriter.Write(reader.Final.Start, reader.PresentSeed!.Key!);
        return true;
    }
}
