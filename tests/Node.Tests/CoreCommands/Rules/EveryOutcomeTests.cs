using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>Follows Bob's transactions through each API and each outcome. Ann is the sealer, so her writes beat Bob's undelivered ones.</summary>
[Trait("Category", "Long")]
public sealed class EveryOutcomeTests : IAsyncLifetime
{
    private readonly List<GroupCaller> _callers = [];
    private HhsNode _ann = null!;
    private IGroup<Club> _club = null!;

    public static TheoryData<string> Apis => [.. GroupCaller.Apis];

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        _club = await _ann.Groups.OpenAsync<Club>("club", Club.Rules);
        await AnnWritesAsync((club, tx) => tx.Put(club.Accounts, "shared", new(100)).Put(club.Tools, "drill", new()));
    }

    public async ValueTask DisposeAsync()
    {
        await _ann.DisposeAsync();
        _callers.ForEach(caller => caller.Dispose());
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(Apis))]
    public async Task Each_call_tells_the_truth_about_a_payment_also_as_the_first_after_a_start(string api)
    {
        var bob = await JoinAsync(api);
        await RefusedAsync("Not enough time.", bob.PayAsync(101));
        string payment = await bob.PayAsync(60);
        Assert.Equal((false, "not final"), (await bob.IsDeliveredAsync(payment), await bob.StateAsync(payment)));

        await AnnWritesAsync(Club.Pay(50));
        await bob.SyncAsync();
        Assert.Equal((true, "rolled back, final"), (await bob.IsDeliveredAsync(payment), await bob.StateAsync(payment)));
        Assert.False(await bob.HasSucceededAsync(payment));
        await RefusedAsync("Not enough time.", bob.RetryAsync(payment));

        await bob.PayAsync(-20);
        string retry = await bob.RetryAsync(payment);
        await bob.SyncAsync();
        Assert.Equal(("final", true), (await bob.StateAsync(retry), await bob.HasSucceededAsync(retry)));
        Assert.Equal(10, (await _club.ReadFinalAsync(club => club.Accounts))["shared"].Minutes);
        Assert.Empty(await bob.ReviewAsync());
    }

    [Theory(Timeout = Hang.Test), MemberData(nameof(Apis))]
    public async Task The_review_names_the_reason_of_a_double_booking_until_it_is_dismissed(string api)
    {
        var bob = await JoinAsync(api);
        string loan = await bob.BorrowAsync();
        await AnnWritesAsync(Club.Borrow("ann"));
        await bob.SyncAsync();

        var lost = Assert.Single(await bob.ReviewAsync());
        Assert.Equal(loan, lost.Entry);
        Assert.EndsWith("'drill' already exists", lost.Reason, StringComparison.Ordinal);
        await RefusedAsync("Loans has no rule for edit, and 'drill' already exists", bob.BorrowAsync());
        await bob.DismissAsync(loan);
        Assert.Empty(await bob.ReviewAsync());
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task An_item_is_not_final_while_the_last_own_write_of_it_is_rolled_back(bool isToolRemoved)
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        string loan = await bob.BorrowAsync();
        await AnnWritesAsync(isToolRemoved ? (club, tx) => tx.Remove(club.Tools, "drill") : Club.Borrow("ann"));
        await bob.SyncAsync();

        Assert.Equal((false, true), (await bob.WithClubAsync(IsFinalAsync), await IsFinalAsync(_club)));
        await bob.DismissAsync(loan);
        Assert.Equal(!isToolRemoved, await bob.WithClubAsync(IsFinalAsync));

        if (isToolRemoved) await bob.WriteAsync((club, tx) => tx.Put(club.Tools, "drill", new()).Put(club.Loans, "drill", new("bob")));
        await bob.WriteAsync((club, tx) => tx.Remove(club.Loans, "drill"));
        await bob.SyncAsync();
        Assert.True(await bob.WithClubAsync(IsFinalAsync));

        static Task<bool> IsFinalAsync(IGroup<Club> group) => group.IsFinalAsync(club => club.Loans, "drill");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_is_final_although_the_own_concurrent_one_was_rolled_back()
    {
        var bob = (TypedCaller)await JoinAsync("typed");
        await bob.WriteAsync((club, tx) => tx.Require(club.Tools.Has("drill")).Remove(club.Tools, "drill"));
        await AnnWritesAsync((club, tx) => tx.Remove(club.Tools, "drill"));
        await bob.SyncAsync();

        Assert.Single(await bob.ReviewAsync());
        Assert.True(await bob.WithClubAsync(group => group.IsFinalAsync(club => club.Tools, "drill")));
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

    private async Task<GroupCaller> JoinAsync(string api)
    {
        var caller = GroupCaller.Of(api);
        _callers.Add(caller);
        await caller.JoinAsync(await _club.InviteAsync(MemberRight.Write));
        return caller;
    }

    private async Task AnnWritesAsync(Action<Club, Transaction> build) => Assert.True(await (await _club.TransactAsync(build)).WhenFinalAsync());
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
