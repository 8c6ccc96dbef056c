using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Peer;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>Follows Bob's transactions through each API and each outcome. Ann is the sealer, so her writes beat his undelivered ones.</summary>
[Trait("Category", "Long")]
public sealed class EveryOutcomeTests : IAsyncLifetime
{
    private readonly DataFolder _data = new();
    private readonly List<SpaceCaller> _callers = [];
    private HhsPeer _ann = null!;
    private IRuledSpace<Club> _club = null!;
    private SpaceHandle _space = null!;

    public static TheoryData<string> Apis => [.. SpaceCaller.Apis];

    public async ValueTask InitializeAsync()
    {
        _ann = new() { Folder = _data.Path, Warn = _ => { } };
        _club = await _ann.RuledSpaceAsync<Club>("club", Club.Rules);
        _space = await _club.SpaceAsync();
        await AnnWritesAsync((club, tx) => tx.Put(club.Accounts, "shared", new(100)).Put(club.Tools, "drill", new()));
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        _data.Dispose();
        _callers.ForEach(caller => caller.Dispose());
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(Apis))]
    public async Task Each_call_tells_the_truth_about_a_payment_also_as_the_first_after_a_start(string api)
    {
        var bob = await JoinAsync(api);
        await RefusedAsync("Not enough time.", bob.PayAsync(101));
        string payment = await bob.PayAsync(60);
        Assert.False(await bob.IsDeliveredAsync(payment));
        await DeliverAsync(bob, payment);
        Assert.Equal((true, "not final"), (await bob.IsDeliveredAsync(payment), await bob.StateAsync(payment)));

        await AnnWritesAsync(Club.Pay(50), bob);
        Assert.Equal("rolled back, not final", await bob.StateAsync(payment));
        await RefusedAsync("Not enough time.", bob.RetryAsync(payment));

        // His own deposit follows the payment, and so allows a retry. Hers precedes it, and so brings the first attempt back.
        Assert.DoesNotContain("both can count", bob.Warnings, StringComparison.Ordinal);
        await bob.PayAsync(-20);
        await bob.PayAsync(10);
        Assert.Contains("both can count", bob.Warnings, StringComparison.Ordinal);
        string retry = await bob.RetryAsync(payment);
        await AnnWritesAsync(Club.Pay(-100));
        await SealAsync(bob);
        Assert.Equal("final", await bob.StateAsync(payment));
        Assert.True(await bob.HasSucceededAsync(retry));
        Assert.Equal(100, await BalanceAsync());

        string lost = await bob.PayAsync(100);
        await AnnWritesAsync(Club.Pay(1));
        await SealAsync(bob);
        Assert.Equal("rolled back, final", await bob.StateAsync(lost));
        Assert.False(await bob.HasSucceededAsync(lost));
        bob.Warnings = "";
        await bob.DismissAsync(lost);
        Assert.DoesNotContain("rollback", bob.Warnings, StringComparison.Ordinal);
        Assert.Empty(await bob.ReviewAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_review_names_the_reason_and_the_winner_of_each_callers_double_booking()
    {
        Dictionary<string, string> loans = [];
        foreach (string api in SpaceCaller.Apis) loans[api] = await (await JoinAsync(api)).BorrowAsync();
        string winner = await AnnWritesAsync(Club.Borrow("ann"));
        await AnnWritesAsync((club, tx) => tx.Put(club.Tools, "saw", new()).Put(club.Loans, "saw", new("ann")));
        foreach (var caller in _callers) await caller.WithObjectAsync(_space.Id, copy => SpaceCaller.CarryAsync(copy, _space.Object));

        foreach (var (api, caller) in SpaceCaller.Apis.Zip(_callers))
        {
            await SendToAsync(caller);
            var review = await caller.ReviewAsync();

            // A handle writes with OnConflict.Void, which only the typed review omits.
            Assert.Equivalent(loans.Values.Where(loan => api != "typed" || loan != loans["handle"]), review.Select(lost => lost.Entry), strict: true);
            Assert.All(review, lost => Assert.Equal(winner, lost.Winners));
            Assert.All(review, lost => Assert.EndsWith("'drill' already exists", lost.Reason, StringComparison.Ordinal));
            await RefusedAsync("Loans has no rule for edit, and 'drill' already exists", caller.BorrowAsync());
            await caller.DismissAsync(loans[api]);
            Assert.Contains("can still count despite its dismissal", caller.Warnings, StringComparison.Ordinal);
        }
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task An_item_is_not_final_while_the_last_own_write_of_it_is_rolled_back(bool isToolRemoved)
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        string loan = await bob.BorrowAsync();
        string winner = await AnnWritesAsync(isToolRemoved ? (club, tx) => tx.Remove(club.Tools, "drill") : Club.Borrow("ann"));
        await SealAsync(bob);

        Assert.Equal(winner, Assert.Single(await bob.ReviewAsync()).Winners);
        Assert.Equal((false, true), (await bob.WithClubAsync(IsFinalAsync), await IsFinalAsync(_club)));
        await bob.DismissAsync(loan);
        Assert.Equal(!isToolRemoved, await bob.WithClubAsync(IsFinalAsync));

        if (isToolRemoved) await bob.WriteAsync((club, tx) => tx.Put(club.Tools, "drill", new()).Put(club.Loans, "drill", new("bob")));
        await bob.WriteAsync((club, tx) => tx.Remove(club.Loans, "drill"));
        await SealAsync(bob);
        Assert.True(await bob.WithClubAsync(IsFinalAsync));

        static Task<bool> IsFinalAsync(IRuledSpace<Club> space) => space.IsFinalAsync(club => club.Loans, "drill");
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(Apis))]
    public async Task The_user_is_told_once_when_a_dismissed_payment_comes_back_after_a_restart(string api)
    {
        var bob = await JoinAsync(api);
        string payment = await bob.PayAsync(60);
        await AnnWritesAsync(Club.Pay(50), bob);
        await bob.DismissAsync(payment);

        await AnnWritesAsync(Club.Pay(-50), bob);

        Assert.Empty(await bob.ReviewAsync());
        // The tool repeats the notice in each review, and its caller asks for both the JSON and the table.
        Assert.Equal(api == "tool" ? 2 : 1, bob.Warnings.AsSpan().Count("was rolled back, but counts again"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_has_only_the_log_also_tells_of_a_dismissed_payment_that_has_come_back()
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        string payment = await bob.PayAsync(60);
        await AnnWritesAsync(Club.Pay(50), bob);
        await bob.DismissAsync(payment);
        await bob.DeleteSettingAsync(StoreKeys.GivenUp + _space.Id);
        await AnnWritesAsync(Club.Pay(-50), bob);

        await bob.ReviewAsync();

        Assert.Contains($"{payment} was rolled back, but counts again", bob.Warnings, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task A_retry_that_loses_to_a_concurrent_decision_succeeds_if_that_was_a_retry_too(bool isRetried)
    {
        var bob = await JoinAsync("typed");
        var payment = ContentHash.Parse(await bob.PayAsync(60));
        await AnnWritesAsync(Club.Pay(50));
        await SealAsync(bob);
        await AnnWritesAsync(Club.Pay(-100), bob);
        string retry = "";

        await bob.WithObjectAsync(_space.Id, async copy =>
        {
            var (space, before) = (new SpaceHandle(copy, null), (await copy.StatusAsync()).Frontier);
            await (isRetried ? space.RetryAsync(payment) : space.DismissAsync(payment));
            await SpaceCaller.CarryAsync(copy, _space.Object);
            await _space.SealAsync();
            retry = $"{await space.At(before).RetryAsync(payment)}";
        });
        await SealAsync(bob);

        Assert.Equal((isRetried, isRetried ? 90 : 150), (await bob.HasSucceededAsync(retry), await BalanceAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_rollback_is_not_final_while_its_retry_can_come_back()
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        string payment = await bob.PayAsync(60);
        await AnnWritesAsync(Club.Pay(50));
        await SealAsync(bob);
        await AnnWritesAsync(Club.Pay(-50), bob);
        await bob.RetryAsync(payment);
        await AnnWritesAsync(Club.Pay(50), bob);

        Assert.False(Assert.Single(await bob.WithClubAsync(club => club.ReviewAsync())).Account.IsFinal);
        await bob.DismissAsync(payment);
        Assert.Contains("despite its dismissal", bob.Warnings, StringComparison.Ordinal);
        await bob.DeleteSettingAsync(StoreKeys.GivenUp + _space.Id);
        await AnnWritesAsync(Club.Pay(-50), bob);
        await bob.ReviewAsync();
        Assert.Contains($"{payment} was rolled back, but counts again", bob.Warnings, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_is_final_although_the_own_concurrent_one_was_rolled_back()
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        await bob.WriteAsync((club, tx) => tx.Require(club.Tools.Has("drill")).Remove(club.Tools, "drill"));
        await AnnWritesAsync((club, tx) => tx.Remove(club.Tools, "drill"));
        await SealAsync(bob);

        Assert.Single(await bob.ReviewAsync());
        Assert.True(await bob.WithClubAsync(space => space.IsFinalAsync(club => club.Tools, "drill")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_watched_review_reports_that_a_rollback_has_become_final()
    {
        var bob = await JoinAsync("typed");
        await bob.PayAsync(60);
        await AnnWritesAsync(Club.Pay(50));
        await bob.WithObjectAsync(_space.Id, copy => SpaceCaller.CarryAsync(copy, _space.Object));
        await using var reviews = _club.WatchReviewAsync().GetAsyncEnumerator(TestContext.Current.CancellationToken);
        await reviews.MoveNextAsync();
        Assert.False(Assert.Single(reviews.Current).Account.IsFinal);

        await _space.SealAsync();

        await reviews.MoveNextAsync();
        Assert.True(Assert.Single(reviews.Current).Account.IsFinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refusal_says_what_is_missing()
    {
        await RefusedAsync("Accounts has no rule for remove", _club.Map(club => club.Accounts).RemoveAsync("shared"));
        await RefusedAsync("the rules have no amend", _club.SetRulesAsync(Club.Rules + " "));
        await RefusedAsync("does not fit Loans: the property 'by' is required", _club.TransactAsync(Club.Borrow(null!)));
        await RefusedAsync("Tools 'saw' does not exist", RequireAsync(club => club.Tools.Has("saw")));
        await RefusedAsync("Tools 'drill' already exists", RequireAsync(club => club.Tools.Lacks("drill")));
        await RefusedAsync("Accounts 'shared' has minutes = 100", RequireAsync(club => club.Accounts.Is("shared", account => account.Minutes, 5)));

        Task RequireAsync(Func<Club, Requirement> condition) => _club.TransactAsync((club, tx) => Club.Pay(1)(club, tx.Require(condition(club))));
    }

    private static async Task RefusedAsync(string reason, Task call) =>
        Assert.Contains(reason, (await Assert.ThrowsAnyAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);

    private async Task<SpaceCaller> JoinAsync(string api)
    {
        var caller = SpaceCaller.Of(api);
        _callers.Add(caller);
        await _space.Object.AddMemberAsync(await caller.CardAsync(), MemberRight.Write);
        await SendToAsync(caller);
        return caller;
    }

    private async Task<string> AnnWritesAsync(Action<Club, Transaction> build, SpaceCaller? receiver = null)
    {
        var outcome = await _club.TransactAsync(build);
        await _space.SealAsync();
        if (receiver is not null) await SendToAsync(receiver);
        return $"{outcome.Entry}";
    }

    // The receiver is another member, because Ann would seal.
    private async Task DeliverAsync(SpaceCaller caller, string entry)
    {
        await using var cy = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        await _space.Object.AddMemberAsync(await cy.Devices.CardAsync(), MemberRight.Write);
        await SpaceCaller.CarryAsync(_space.Object, await SpaceCaller.HandleOfAsync(cy, _space.Id));
        await SendToAsync(caller);
        caller.Peers = [cy.Address()];
        await caller.WithObjectAsync(_space.Id, copy => Eventually.Holds(() => copy.IsDeliveredAsync(ContentHash.Parse(entry)), "Cy has the entry"));
        caller.Peers = [];
    }

    private Task SendToAsync(SpaceCaller caller) => caller.WithObjectAsync(_space.Id, copy => SpaceCaller.CarryAsync(_space.Object, copy));

    private Task SealAsync(SpaceCaller caller) => caller.WithObjectAsync(_space.Id, async copy =>
    {
        await SpaceCaller.CarryAsync(copy, _space.Object);
        await _space.SealAsync();
        await SpaceCaller.CarryAsync(_space.Object, copy);
    });

    private async Task<long> BalanceAsync() => (await _club.ReadFinalAsync(club => club.Accounts))["shared"].Minutes;
}

internal sealed record Club(MapMember<Club.Account> Accounts, MapMember<Club.Tool> Tools, MapMember<Club.Loan> Loans)
{
    public static Action<Club, Transaction> Pay(int minutes) => (club, tx) => tx.Increment(club.Accounts, "shared", account => account.Minutes, -minutes);

    public static Action<Club, Transaction> Borrow(string by) => (club, tx) => tx.Put(club.Loans, "drill", new(by));

    public sealed record Account(long Minutes);

    public sealed record Tool;

    public sealed record Loan(string By);

    public const string Rules = """
        { "maps": {
            "Accounts": { "fields": { "minutes": "int" }, "add": {}, "edit": {}, "check": { "Not enough time.": "after.minutes >= 0" } },
            "Tools": { "fields": {}, "add": {}, "remove": {} },
            "Loans": { "fields": { "by": "string" }, "add": { "That tool is gone.": "key in new.Tools" }, "remove": {} } } }
        """;
}
