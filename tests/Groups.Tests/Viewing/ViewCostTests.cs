using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;
using Hhs.Replicas;
using static Hhs.Groups.Tests.Items.Shop;

namespace Hhs.Groups.Tests.Viewing;

/// <summary>The work of a view does not grow with the writes, waiters and items that a call does not touch.</summary>
public sealed class ViewCostTests
{
    private readonly FakeGroup _group = new();

    [Fact]
    public void The_work_for_a_write_and_for_its_seal_does_not_grow_with_the_awaited_writes()
    {
        AllocatedAmong(100);
        long few = AllocatedAmong(100), many = AllocatedAmong(3_000);

        Assert.True(many < 2 * few, $"{few} bytes among few waiters, but {many} among many");

        long AllocatedAmong(int count)
        {
            while (_group.Pending.Count < count) WriteAndAwait();
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 50; i++)
            {
                WriteAndAwait();
                _group.Requests.NotifySubscribers();
                _group.Seal(_group.Pending[0]);
                _group.Requests.NotifySubscribers();
            }
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        void WriteAndAwait() => _group.Subscribe(new SpaceMessages.FateOf(_group.Write(Put("pen", _group.Pending.Count))));
    }

    [Fact]
    public void A_waiter_hears_only_of_its_own_write_and_also_of_a_rollback_that_is_not_final()
    {
        var claim = _group.Subscribe(new SpaceMessages.FateOf(_group.Write(Claim("pen", 1))));
        var other = _group.Subscribe(new SpaceMessages.FateOf(_group.Write(Put("ink", 1))));

        foreach (var write in new[] { Put("pen", 7), Put("cap", 1), Delete("pen") })
        {
            _group.Seal(write);
            _group.Requests.NotifySubscribers();
        }

        Assert.Equal([false, true], claim.Cast<Explanation>().Select(account => account.Verdict.IsLive));
        Assert.Empty(other);
    }

    [Fact]
    public void The_verdict_on_an_old_own_write_needs_no_search_of_the_group()
    {
        var first = _group.Write(Put("pen", 1));
        var waiter = _group.Subscribe(new SpaceMessages.FateOf(first));
        for (int i = 0; i < 300; i++) _group.Add(Put("ink", i));
        _group.SealPending();
        int searches = 0;
        _group.View.FindOwnVerdict = id => _group.Verdicts.ContainsKey(id) ? new("transact", Counts: true) : null;
        _group.View.FindFinal = id =>
        {
            searches++;
            return _group.Verdicts[id];
        };

        _group.View.Reset(_group.Final);
        _group.Requests.NotifySubscribers();

        Assert.True(Assert.Single(waiter) is Explanation { IsFinal: true, Verdict.IsLive: true });
        Assert.True(_group.Ask<Explanation>(new SpaceMessages.ExplainKnown(first)) is { IsFinal: true, Verdict.IsLive: true, Author: "ann" });
        Assert.Equal(0, searches);
        Assert.Single(_group.Ask<Explanation>(new SpaceMessages.Explain(first)).Operations);
    }

    [Fact]
    public void A_live_query_is_run_again_only_for_an_item_that_matches_before_or_after_its_change()
    {
        ItemQuery query = new([ItemCondition.Of(new(["n"]), ItemTest.Equal, 7)], []);
        _group.Seal(Put("pen", 1));
        _group.Ask<FoundItems>(new GroupMapMessages.Read(Stock, new QueryMessages.Find(query)));
        var signals = _group.Subscribe(new GroupMapMessages.Changes(Stock, new QueryMessages.Concerns(query)));

        int[] counts = [.. ((int[])[2, 3, 7, 4, 5]).Select(n => SignalsAfter(Put("ink", n)))];

        Assert.Equal([0, 0, 1, 2, 2], counts);
        var many = Enumerable.Range(0, 500).Select(n => GroupPayloads.Put($"k{n}", Literal.Map.Of(("n", 1))));
        Assert.Equal(2, SignalsAfter(Transact(Stock, [.. many])));

        int SignalsAfter(Literal.Map transaction)
        {
            _group.Write(transaction);
            _group.Requests.NotifySubscribers();
            _group.SealPending();
            _group.Requests.NotifySubscribers();
            return signals.Count;
        }
    }
}
