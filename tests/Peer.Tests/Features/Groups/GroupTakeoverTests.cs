using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A relay's key is lost, and an owner moves the group to another relay.</summary>
public sealed class GroupTakeoverTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task After_a_move_the_review_has_the_undone_items_and_a_retry_puts_one_back_if_the_rules_allow_it()
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        await FoundAsync(lost, "bob");
        await VisitAsync("bob", lost, club => FinalAsync(PostAsync(club, "seen")));
        await VisitAsync("ann", lost, club => ShowsFinalAsync(club, "first", "seen"));
        await VisitAsync("bob", lost, async club =>
        {
            await PostAsync(club, "unseen");
            await FinalAsync(BorrowAsync(club, "drill"));
        });
        await lost.DisposeAsync();

        await using (var first = Start("ann"))
        {
            var club = await OpenAsync(first.Groups);
            await BorrowAsync(club, "drill");
            Assert.Contains("is not connected", (await TroubleAsync(club, GroupTroubleKind.SealerAway)).Text, StringComparison.Ordinal);
            await TakeOverAsync(first, club, next);
            await WhenAsync(club, status => status is { Unsealed: 0, Troubles: [] });
        }
        await VisitAsync("bob", next, club => club.WatchReviewAsync(Cancel).FirstAsync(review => review.Count == 2).AsTask());

        // Ann's device remembers the new relay, and Bob's app learns of the undone writes at a later start.
        var (ann, bob) = (Start("ann"), Start("bob", next));
        var (ofAnn, ofBob) = (await OpenAsync(ann.Groups), await OpenAsync(bob.Groups));
        var review = await ofBob.ReviewAsync(cancel: Cancel);
        Assert.Equal([true, true], review.Select(entry => entry.IsUndone));
        var (post, loan) = (review.Single(entry => entry.ItemsOf(club => club.Posts).Count > 0), review.Single(entry => entry.ItemsOf(club => club.Loans).Count > 0));
        Assert.Equal("unseen", Assert.Single(post.ItemsOf(club => club.Posts)).Value.Text);
        await FinalAsync(post.RetryAsync(Cancel));
        await ShowsFinalAsync(ofAnn, "first", "seen", "unseen");

        // Ann has the drill now, and the rules let nobody take it from her.
        await Assert.ThrowsAsync<TransactionRefusedException>(() => loan.RetryAsync(Cancel));
        await Assert.Single(await ofBob.ReviewAsync(cancel: Cancel)).DismissAsync(Cancel);
        Assert.Empty(await ofBob.ReviewAsync(cancel: Cancel));
        var log = await new GroupHandle(await ann.FollowAsync(ofAnn.Id, Cancel)).LogAsync(cancel: Cancel);
        Assert.Equal([true, true, true, true], log.Writes.Select(write => write.IsLive));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_nodes_takeover_a_guest_joins_with_only_the_new_relay()
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        var ann = await NodeAsync("ann", lost);
        var club = await OpenAsync(ann.Groups);
        await FinalAsync(PostAsync(club, "first"));
        string invitation = await club.InviteAsync(MemberRight.Write, cancel: Cancel);
        await lost.DisposeAsync();

        await GroupTakeover.TakeOverAsync(await ann.OpenAsync(club.Id, Cancel), $"{next.Address()}", words: null, Cancel);
        await ann.DisposeAsync();
        var joined = await JoinAsync(Start("cat", next).Groups, invitation);
        Assert.Equal(["first"], await TextsAsync(joined));
        await FinalAsync(PostAsync(joined, "second"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_takeover_needs_an_owners_phrase_and_repeating_an_unfinished_one_writes_no_second()
    {
        var (relay, next) = (await RelayAsync(), await RelayAsync());
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var ofAnn = await OpenAsync(ann.Groups);
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        await RefusedAsync("is not an owner's", () => TakeOverAsync(bob, ofBob, next));
        Assert.Single(bob.Connections);
        string words = (await ann.Devices.WordsAsync(Cancel))!;
        await ann.Devices.ForgetWordsAsync(Cancel);
        await RefusedAsync("stores none", () => TakeOverAsync(ann, ofAnn, next));

        // With only its key, nobody can reach the new relay.
        var group = await ann.FollowAsync(ofAnn.Id, Cancel);
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var unfinished = GroupTakeover.TakeOverAsync(group, $"{next.KeyId}", words, giveUp.Token);
        await WhenAsync(ofBob, status => status.Sealer == $"{next.KeyId}");
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => unfinished);
        await Assert.ThrowsAnyAsync<HhsException>(() => RepeatAsync(group, $"{next.KeyId}", words));

        Assert.Single((await new GroupHandle(group).LogAsync(cancel: Cancel)).Seals, seal => seal.Action == "takeover");
        await TakeOverAsync(ann, ofAnn, next, words);
        await JoinAsync(bob.Groups, await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel));
        await FinalAsync(PostAsync(ofBob, "found by a new invitation"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Devices_whose_card_or_join_is_undone_get_in_again_by_themselves()
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        await FoundAsync(lost, "bob");
        string invitation = await VisitAsync("ann", lost, (_, club) => club.InviteAsync(MemberRight.Write, cancel: Cancel));
        string words = await VisitAsync("bob", lost, async (bob, _) => (await bob.Devices.WordsAsync(Cancel))!);
        await using (var phone = Start("phone", lost))
        await using (var cat = Start("cat", lost))
        {
            await phone.Devices.AddAsync(words, Cancel);
            await FinalAsync(PostAsync(await OpenAsync(phone.Groups), "of the phone"));
            await FinalAsync(PostAsync(await JoinAsync(cat.Groups, invitation), "of Cat"));
        }
        await lost.DisposeAsync();

        var ann = Start("ann");
        var ofAnn = await OpenAsync(ann.Groups);
        await TakeOverAsync(ann, ofAnn, next);
        await PutBackAsync(await OpenAsync(Start("phone", next).Groups), "of the phone");
        await PutBackAsync(await OpenAsync(Start("cat", next).Groups), "of Cat");
        await ShowsFinalAsync(ofAnn, "first", "of the phone", "of Cat");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_whose_invitation_is_undone_is_told_and_a_new_one_lets_her_put_her_writes_back()
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        string mia = (await FoundAsync(lost, "mia"))[0];
        await VisitAsync("ann", lost, club => club.SetRightAsync(mia, MemberRight.Manage, cancel: Cancel));
        await VisitAsync("mia", lost, async club =>
        {
            await WhenAsync(club, status => status.Access == MemberAccess.Manage);
            await using var guest = Start("cat", lost);
            await FinalAsync(PostAsync(await AdmitAsync(club, guest.Groups), "of Cat"));
        });
        await lost.DisposeAsync();

        var (ann, cat) = (Start("ann"), Start("cat", next));
        var ofAnn = await OpenAsync(ann.Groups);
        await TakeOverAsync(ann, ofAnn, next);
        await TroubleAsync(await OpenAsync(cat.Groups), GroupTroubleKind.NotAdmitted);
        await PutBackAsync(await AdmitAsync(ofAnn, cat.Groups), "of Cat");
        await ShowsFinalAsync(ofAnn, "first", "of Cat");
    }

    // Sends the command of a takeover again, and times out at once.
    private static Task RepeatAsync(ObjectHandle group, string sealer, string words) =>
        new GroupWait(group, new GroupMessages.TakeOver(sealer) { By = new GroupHandle(group).ReadPhrase(words) }) { Timeout = TimeSpan.Zero }
            .RunAsync(ticket: null, Cancel);
}
