using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Apps write to a group, with its sealer and without it.</summary>
public sealed class GroupWriteTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task With_only_the_relay_online_a_guest_joins_reads_and_writes_and_the_relay_stores_no_plaintext()
    {
        var relay = await StoringRelayAsync();
        string invitation;
        await using (var ann = Start("ann", relay))
        {
            var founded = await ann.Groups.OpenAsync<Club>("club", Rules, ClubJson.Default, cancel: Cancel);
            await PostAsync(founded, "a secret welcome");
            invitation = await founded.InviteAsync(MemberRight.Write, cancel: Cancel);
        }

        var club = await Start("bob").Groups.JoinAsync<Club>("club", invitation, ClubJson.Default, Cancel);
        Assert.Equal(["a secret welcome"], await TextsAsync(club));
        await FinalAsync(PostAsync(club, "a secret reply"));
        Assert.True(await club.IsFinalAsync(all => all.Posts, "a secret reply", Cancel));
        Assert.Equal(new(MemberAccess.Write, $"{relay.KeyId}", IsSealer: false, IsReady: true, 0, 0, []), await club.StatusAsync(Cancel));

        await relay.DisposeAsync();
        string stored = string.Concat(Directory.GetFiles(FolderOf("relay"), "*", SearchOption.AllDirectories).Select(ReadBytesAsText));
        Assert.Contains("hhs-actors/group_v1", stored, StringComparison.Ordinal);
        Assert.DoesNotContain("a secret", stored, StringComparison.Ordinal);
        var records = await RecordsOfRelayAsync(club);
        Assert.NotEmpty(records);
        foreach (string plain in new[] { "a secret", "your own name", "Posts" })
            Assert.DoesNotContain(records, record => record.Contains(plain, StringComparison.Ordinal));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_first_upload_wins_in_40_of_40_rounds()
    {
        var relay = await RelayAsync();
        HhsPeer[] apps = [Start("ann", relay), Start("bob", relay)];
        var ofAnn = await OpenAsync(apps[0].Groups);
        IGroup<Club>[] clubs = [ofAnn, await AdmitAsync(ofAnn, apps[1].Groups)];
        for (int round = 0; round < 40; round++)
        {
            // The loser writes earlier, but uploads later.
            int first = round % 2, second = 1 - first;
            apps[second].Opened.SetOnline(false);
            var late = await BorrowAsync(clubs[second], $"tool {round}");
            await FinalAsync(BorrowAsync(clubs[first], $"tool {round}"));
            apps[second].Opened.SetOnline(true);
            Assert.False(await late.WhenFinalAsync(Cancel));
            Assert.Equal(clubs[first].Me, (await clubs[second].ReadFinalAsync(all => all.Loans, Cancel))[$"tool {round}"].By);
        }
        Assert.Equal((20, 20), ((await clubs[0].ReviewAsync(cancel: Cancel)).Count, (await clubs[1].ReviewAsync(cancel: Cancel)).Count));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_the_sealer_devices_see_each_others_writes_and_lose_none_in_a_restart()
    {
        var relay = await StoringRelayAsync();
        var ann = await NodeAsync("ann", relay);
        var bob = await NodeAsync("bob", relay, ann);
        var ofAnn = await OpenAsync(ann.Groups);
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        await relay.DisposeAsync();

        var question = await PostAsync(ofAnn, "question");
        await ShowsAsync(ofBob, "question");
        await PostAsync(ofBob, "answer");
        await ShowsAsync(ofAnn, "question", "answer");
        Assert.Empty(await ofAnn.ReadFinalAsync(all => all.Posts, Cancel));
        await WhenAsync(ofAnn, status => status is { Unsent: 0, Unsealed: 1 });

        await bob.DisposeAsync();
        await PostAsync(ofAnn, "thanks");
        bob = await NodeAsync("bob");
        ofBob = await bob.Groups.OpenAsync<Club>("club", cancel: Cancel);
        Assert.Contains("answer", await TextsAsync(ofBob));
        ann.Peers.Add((await StoringRelayAsync()).Address());
        Assert.True(await question.WhenFinalAsync(Cancel));
        foreach (var club in new[] { ofAnn, ofBob })
            await Eventually.Holds(async () => (await club.ReadFinalAsync(all => all.Posts, Cancel)).Count == 3, "all posts are final");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_payment_cannot_be_dismissed_while_it_can_still_come_back()
    {
        var ann = await NodeAsync("ann");
        var bob = await NodeAsync("bob");
        var ofAnn = await OpenAsync(ann.Groups);
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        await FinalAsync(ofAnn.TransactAsync((all, tx) => tx.Put(all.Accounts, ofAnn.Me, new(120)).Put(all.Accounts, ofBob.Me, new(120)), Cancel));
        await FinalAsync(ofAnn.TransactAsync((all, tx) => tx.Put(all.Accounts, "eve", new(0)), Cancel));
        var laptop = await NodeAsync("laptop", ann, bob);
        await laptop.Devices.AddAsync((await bob.Devices.WordsAsync(Cancel))!, cancel: Cancel);
        var onLaptop = await laptop.Groups.OpenAsync<Club>("club", cancel: Cancel);
        await WhenAsync(onLaptop, status => status.IsReady);
        foreach (var club in new[] { ofBob, onLaptop })
            await Eventually.Holds(async () => (await club.ReadFinalAsync(all => all.Accounts, Cancel)).Count == 3, "the accounts have arrived");

        // Bob pays on his laptop, and again on his offline phone. The sealer pays Bob, but tells nobody yet.
        await bob.DisposeAsync();
        await FinalAsync(PayAsync(onLaptop, "eve"));
        await laptop.DisposeAsync();
        await FinalAsync(PayAsync(ofAnn, ofBob.Me));
        await ann.DisposeAsync();
        bob = await NodeAsync("bob");
        ofBob = await OpenAsync(bob.Groups);
        var payment = await PayAsync(ofBob, "eve");

        laptop = await NodeAsync("laptop", bob);
        onLaptop = await OpenAsync(laptop.Groups);
        var lost = Assert.Single(await ofBob.WatchReviewAsync(Cancel).FirstAsync(review => review.Count > 0, Cancel));
        await RefusedAsync("not final", () => lost.DismissAsync(Cancel));
        await RefusedAsync("not final", () => lost.RetryAsync(Cancel));

        await NodeAsync("ann", bob, laptop);
        Assert.True(await payment.WhenFinalAsync(Cancel));
        foreach (var club in new[] { ofBob, onLaptop })
        {
            await Eventually.Holds(async () => (await club.ReadFinalAsync(all => all.Accounts, Cancel))["eve"].Minutes == 200, "Eve has both payments");
            Assert.Empty(await club.ReviewAsync(cancel: Cancel));
        }

        static Task<TransactionOutcome> PayAsync(IGroup<Club> club, string to) => club.TransactAsync(
            (all, tx) => tx.Increment(all.Accounts, club.Me, account => account.Minutes, -100).Increment(all.Accounts, to, account => account.Minutes, 100),
            Cancel);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Queries_and_live_lists_follow_a_rollback_and_the_review_outlasts_a_restart_and_can_be_retried()
    {
        var relay = await RelayAsync();
        var bob = Start("bob", relay);
        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        var loans = ofBob.Map(all => all.Loans);
        string me = ofBob.Me;
        using (var own = loans.Where(loan => loan.By == me).Live())
        {
            bob.Opened.SetOnline(false);
            await BorrowAsync(ofBob, "drill");
            await BorrowAsync(ofBob, "saw");
            await own.WhenCurrentAsync(Cancel);
            Assert.Equal(2, own.Count);
            Assert.Equal(2, (await ofBob.StatusAsync(Cancel)).Unsent);
            await FinalAsync(BorrowAsync(ofAnn, "drill"));
            await FinalAsync(BorrowAsync(ofAnn, "saw"));
            bob.Opened.SetOnline(true);
            await ofBob.WatchReviewAsync(Cancel).FirstAsync(review => review.Count(lost => lost.Account.IsFinal) == 2, Cancel);
            await Eventually.Holds(() => own.Count == 0, "the live list has lost both loans");
            Assert.Equal(2, (await loans.WhereAsync(loan => loan.By, ofAnn.Me, Cancel)).Count);
        }
        Assert.Empty(await ofAnn.ReviewAsync(cancel: Cancel));

        await bob.DisposeAsync();
        ofBob = await OpenAsync(Start("bob", relay).Groups);
        var review = (await ofBob.ReviewAsync(cancel: Cancel)).ToDictionary(lost => lost.ItemsOf(all => all.Loans).Keys.Single());
        await Assert.ThrowsAsync<TransactionRefusedException>(() => review["drill"].RetryAsync(Cancel));
        await ofAnn.Map(all => all.Loans).RemoveAsync("drill", Cancel);
        await Eventually.Holds(async () => await ofBob.Map(all => all.Loans).GetAsync("drill", Cancel) is null, "the drill is back");
        await FinalAsync(review["drill"].RetryAsync(Cancel));
        await review["saw"].DismissAsync(Cancel);
        Assert.Empty(await ofBob.ReviewAsync(cancel: Cancel));
        Assert.Equal(me, (await ofBob.ReadFinalAsync(all => all.Loans, Cancel))["drill"].By);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_form_saves_only_its_own_edit_and_the_rules_judge_each_write_and_each_new_text()
    {
        var ofAnn = await OpenAsync((await NodeAsync("ann")).Groups);
        var ofBob = await AdmitAsync(ofAnn, Start("bob").Groups);
        var drafts = ofBob.Map(all => all.Posts);
        string key = await drafts.AddAsync(new(ofBob.Me, "Helo"), Cancel);
        var shown = (await drafts.GetAsync(key, Cancel))!;
        await drafts.UpdateAsync(key, post => post with { ReplyTo = "Ann" }, Cancel);
        var saved = await drafts.SaveAsync(key, shown with { Text = "Hello" }, Cancel);
        Assert.Equal(("Hello", "Ann"), (saved.Text, saved.ReplyTo));

        Assert.Equal("Post in your own name.", await ofBob.WhyRefusedAsync((all, tx) => tx.Put(all.Posts, "x", new(ofAnn.Me, "I resign.")), Cancel));
        string stricter = Rules.Replace("after.by == author\" }, \"edit", "false\" }, \"edit", StringComparison.Ordinal);
        await RefusedAsync("Only an owner", () => ofBob.SetRulesAsync(stricter, cancel: Cancel));
        await FinalAsync(ofAnn.SetRulesAsync(stricter, cancel: Cancel));
        await Eventually.Holds(async () => await ofBob.RulesAsync(Cancel) == await ofAnn.RulesAsync(Cancel), "Bob has the new rules");
        await RefusedAsync("Post in your own name.", () => PostAsync(ofBob, "again"));
    }

    private static string ReadBytesAsText(string file) => Encoding.Latin1.GetString(File.ReadAllBytes(file));

    // The store may compress its entries, and holds a group's records in Base64. So the bytes of the files alone would prove little.
    private async Task<string[]> RecordsOfRelayAsync(IGroup<Club> club)
    {
        await using var relay = await HhsNode.StartAsync(new() { DataDirectory = FolderOf("relay") });
        var store = new GroupStore(relay.Journal, club.Id);
        var records = store.Logs.SelectMany(log => Enumerable.Range(0, store.CountOf(log)).Select(position => store.Read(log, position)));
        return [.. records.Select(record => Encoding.Latin1.GetString(record.Span))];
    }
}
