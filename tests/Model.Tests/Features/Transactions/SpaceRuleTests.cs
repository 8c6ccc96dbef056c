using System.Security.Cryptography;
using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Set;
using static Hhs.Model.Tests.Types.Space.SpaceScript;
using static Hhs.Model.Tests.Types.Space.SpaceWriter;

namespace Hhs.Model.Tests.Types.Space;

/// <summary>Single rules of docs/protocol/spaces.md, worked out on paper: order, seals, authority, what operations supersede.</summary>
public sealed class SpaceRuleTests
{
    [Fact]
    public void A_transaction_cancelled_by_a_revocation_takes_effect_again_when_the_revoker_is_concurrently_revoked()
    {
        var space = WithAuthority();
        var seats = space.Write(Creator, Seats);
        space.Enroll(Alice);
        space.Enroll(Bob);
        space.Grant(Creator, Alice, "admin");
        var granted = space.Grant(Creator, Bob, "buy");
        var bought = space.Write(Bob, Buy(seats), granted);
        var revoked = space.Revoke(Alice, Bob, "buy", granted);
        Assert.False(space.Now.IsLive(bought));

        space.Revoke(Creator, Alice, "admin", granted);
        Assert.True(space.Now.IsLive(bought));
        Assert.True(space.Now.IsLive(revoked));
    }

    [Fact]
    public void A_finalized_transaction_is_unaffected_by_a_concurrent_revoke_that_arrives_later()
    {
        var space = WithAuthority();
        var seats = space.Write(Creator, Seats);
        space.Enroll(Alice);
        var granted = space.Grant(Creator, Alice, "buy");
        var bought = space.Write(Alice, Buy(seats), granted);
        var seal = space.Write(Creator, Seal, bought);
        var released = space.Write(Alice, Release(seats), seal);
        space.Revoke(Creator, Alice, "buy", granted);

        var now = space.Now;
        Assert.True(now.IsLive(bought));
        Assert.Equal(OracleReason.NotAllowed, now.Verdicts[released].Reason);
    }

    [Fact]
    public void Concurrent_finalizations_of_transactions_are_reported_and_make_only_their_common_history_final()
    {
        var space = Open();
        var seats = space.Write(Creator, Seats);
        var first = space.Write(Creator, Seal, seats);
        ContentHash a = space.Write(Alice, Buy(seats), first), b = space.Write(Bob, Buy(seats), first);
        ContentHash sealA = space.Write(Creator, Seal, a), sealB = space.Write(Creator, Seal, b);

        var now = space.Now;
        Assert.Equal([sealA < sealB ? (sealA, sealB) : (sealB, sealA)], now.Equivocations);
        Assert.Equal([space.Id, seats, first], now.Order.Where(now.Final.Contains));
        Assert.Equal(a, space.Oracle.Settle(sealA, b).Order[3]);

        space.Write(Creator, Seal);
        Assert.Single(space.Now.Equivocations);
        Assert.Equal(now.Order.Count + 1, space.Now.Final.Count);
        Assert.Equal(now.Order, space.Now.Order.SkipLast(1));
    }

    [Fact]
    public void A_transaction_overwrites_all_writes_ordered_before_it_but_a_plain_write_only_those_it_has_seen()
    {
        for (int i = 0; i < 8; i++)
        {
            var space = Open();
            var name = space.Write(Creator, Member("name", RegisterPayloads.Create($"{i}", "old")));
            var plain = space.Write(Alice, Op(name, RegisterPayloads.Set("plain")), name);
            var transact = space.Write(Alice, Transact([], [(name, RegisterPayloads.Set("whole"))]), name);

            var now = space.Now;
            bool isPlainFirst = now.Order[2] == plain;
            var candidates = now.Members[name].Fields[""].Select(c => c.Id).ToHashSet();
            var whole = OracleWalk.OperationId(transact, 0);
            Assert.Equal(isPlainFirst ? [whole] : new HashSet<ContentHash> { whole, plain }, candidates);

            // On top of the transaction alone: what that had superseded stays so.
            var above = space.Write(Bob, Op(name, RegisterPayloads.Clear), transact);
            candidates = space.Now.Members[name].Fields[""].Select(c => c.Id).ToHashSet();
            Assert.Equal(isPlainFirst ? [above] : new HashSet<ContentHash> { above, plain }, candidates);
        }
    }

    [Fact]
    public void Deleting_an_element_whose_add_is_rolled_back_later_stays_valid_but_deleting_an_absent_element_is_refused()
    {
        var space = WithAuthority();
        var seats = space.Write(Creator, Seats);
        space.Enroll(Alice);
        var granted = space.Grant(Creator, Alice, "buy");
        var bought = space.Write(Alice, Buy(seats), granted);
        var delete = SetPayloads.Delete(CanonicalJson.Hash(Seat));
        ContentHash plain = space.Write(Bob, Op(seats, delete), bought), transact = space.Write(Creator, Transact([], [(seats, delete)]), bought);
        space.Revoke(Creator, Alice, "buy", granted);

        Assert.True(space.Now.IsLive(plain));
        Assert.True(space.Now.IsLive(transact));
        Assert.False(space.Admits(Bob, Op(seats, delete)));
        Assert.False(space.Admits(Creator, Transact([], [(seats, delete)]), granted));
    }

    [Fact]
    public void Deleting_an_element_added_by_a_transaction_also_removes_concurrent_adds_ordered_before_that_transaction()
    {
        for (int i = 0; i < 8; i++)
        {
            var space = Open();
            var seats = space.Write(Creator, Member($"{i}", SetPayloads.Create(new SetOptions { Seed = "seats" })));
            ContentHash plain = space.Write(Alice, Op(seats, SetPayloads.Add(Seat)), seats), bought = space.Write(Bob, Buy(seats).With("require", new Literal.Array()), seats);
            space.Write(Carol, Op(seats, SetPayloads.Delete(CanonicalJson.Hash(Seat))), bought);

            var order = space.Now.Order.ToList();
            Assert.Equal(order.IndexOf(plain) < order.IndexOf(bought) ? 0 : 1, space.Now.Members[seats].Elements.Count);
        }
    }

    [Fact]
    public void A_losing_transaction_that_was_dismissed_does_not_take_effect_when_its_rival_is_rolled_back()
    {
        var space = WithAuthority();
        var seats = space.Write(Creator, Seats);
        space.Enroll(Alice);
        space.Enroll(Bob);
        space.Grant(Creator, Alice, "buy");
        var granted = space.Grant(Creator, Bob, "buy");
        ContentHash alice = space.Write(Alice, Buy(seats), granted), bob = space.Write(Bob, Buy(seats), granted);
        Assert.False(space.Admits(Alice, Resolve(bob, "dismiss")));
        var dismissed = space.Write(Bob, Resolve(bob, "dismiss"));
        space.Revoke(Creator, Alice, "buy", granted);

        var now = space.Now;
        Assert.Equal(OracleReason.NotAllowed, now.Verdicts[alice].Reason);
        Assert.Equal(new OracleVerdict(OracleStanding.Pending, OracleReason.Dismissed), now.Verdicts[bob]);
        Assert.True(now.IsLive(dismissed));
        Assert.Equal([alice], now.Review);
        Assert.Empty(now.Members[seats].Elements);
    }

    [Fact]
    public void A_transaction_that_takes_effect_again_is_named_as_the_winner_over_a_later_one_that_it_makes_fail()
    {
        var space = WithAuthority();
        var seats = space.Write(Creator, Seats);
        var stock = space.Write(Creator, Member("stock", CounterPayloads.Create("stock", 2)));
        space.Enroll(Alice);
        space.Enroll(Bob);
        space.Grant(Creator, Alice, "buy");
        var granted = space.Grant(Creator, Bob, "buy");
        space.Write(Alice, Buy(seats), granted);
        var both = Transact([Condition(seats, "lacks", Seat)], [(seats, SetPayloads.Add(Seat)), (stock, CounterPayloads.Add(-2))]);
        var bob = space.Write(Bob, both, granted);
        var sold = space.Write(Creator, Sell(stock, 1));
        Assert.True(space.Now.IsLive(sold));
        space.Revoke(Creator, Alice, "buy", granted);

        Assert.True(space.Now.IsLive(bob));
        Assert.Equal(OracleReason.Condition, space.Now.Verdicts[sold].Reason);
        Assert.Equal([bob], space.Now.Blame[sold].Winners);
    }

    [Fact]
    public void Writes_to_an_object_in_a_transaction_space_are_rolled_back_if_the_entry_that_added_the_object_is_rolled_back()
    {
        var space = WithAuthority();
        space.Enroll(Alice);
        var granted = space.Grant(Creator, Alice, "admin");
        var stock = space.Write(Alice, Member("stock", CounterPayloads.Create("stock", 5)), granted);
        ContentHash plain = space.Write(Bob, Op(stock, CounterPayloads.Add(1)), stock), sold = space.Write(Creator, Sell(stock, 1), stock);
        space.Revoke(Creator, Alice, "admin", granted);

        var now = space.Now;
        Assert.Equal(OracleReason.NotAllowed, now.Verdicts[stock].Reason);
        Assert.Equal(OracleReason.MemberVoid, now.Verdicts[plain].Reason);
        Assert.Equal(OracleReason.MemberVoid, now.Verdicts[sold].Reason);
        Assert.Equal([stock], now.Blame[sold].Lost);
        Assert.Empty(now.Members);
    }

    [Fact]
    public void The_transaction_of_the_author_with_the_earlier_permission_grant_is_ordered_first_regardless_of_hashes()
    {
        for (int i = 0; i < 8; i++)
        {
            var space = WithAuthority();
            var seats = space.Write(Creator, Seats);
            space.Enroll(Alice);
            space.Enroll(Bob);
            space.Grant(Creator, Bob, "buy");
            var at = space.Grant(Creator, Alice, "buy");
            ContentHash alice = space.Write(Alice, Buy(seats), at), bob = space.Write(Bob, Buy(seats), at);
            Assert.Equal([at, bob, alice], space.Now.Order.TakeLast(3));

            // Taken away and granted anew: the first grant is still one of what he holds.
            space.Revoke(Creator, Bob, "buy", at);
            Assert.Equal(OracleReason.NotAllowed, space.Now.Verdicts[bob].Reason);
            Assert.True(space.Now.IsLive(alice));
        }
    }

    [Fact]
    public void A_transaction_space_entry_of_a_higher_ranked_author_is_ordered_after_the_lower_ranked_entry_that_it_is_based_on()
    {
        // By the page's rule, and not by anybody's wish: a junior's entry kept back can so come before the creator's.
        var winners = new HashSet<string>();
        for (int i = 0; i < 16; i++)
        {
            var space = Open();
            var stock = space.Write(Creator, Member("stock", CounterPayloads.Create($"{i}")));
            var seats = space.Write(Creator, Seats);
            var seen = space.Write(Alice, Op(stock, CounterPayloads.Add(1)), seats);
            ContentHash creator = space.Write(Creator, Buy(seats), seen), kept = space.Write(Bob, Buy(seats), seats);

            bool isKeptFirst = Digest(space.Id, kept).AsSpan().SequenceCompareTo(Digest(space.Id, seen)) < 0;
            Assert.Equal(isKeptFirst ? [kept, seen, creator] : [seen, creator, kept], space.Now.Order.Skip(3));
            winners.Add(isKeptFirst ? "junior" : "senior");
        }
        Assert.Equal(2, winners.Count);
        static byte[] Digest(ContentHash space, ContentHash entry) => SHA256.HashData(Encoding.ASCII.GetBytes(space.ToString() + entry));
    }
}
