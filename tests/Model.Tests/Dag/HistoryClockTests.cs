using FsCheck;
using FsCheck.Fluent;
using Hhs.Model.Dag;

namespace Hhs.Model.Tests.Dag;

public class HistoryClockTests
{
    [Fact]
    public void A_vector_clock_keeps_the_highest_count_set_for_each_chain() => Prop.ForAll(Pairs, pairs =>
    {
        var expected = new Dictionary<int, int>();
        foreach (var (chain, count) in pairs) expected[chain] = Math.Max(count, expected.GetValueOrDefault(chain));
        var clock = ClockOf(pairs);
        Assert.All(expected, e => Assert.Equal(e.Value, clock.Get(e.Key)));
        Assert.Equal(expected.Keys.Order(), HistoryClock.Differences(HistoryClock.Empty, clock).Select(d => d.Chain));
        foreach (int chain in new[] { 0, 1, 15, 16, 17, 255, 256, 4095, 4096, int.MaxValue })
            Assert.Equal(expected.GetValueOrDefault(chain), clock.Get(chain));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Merging_vector_clocks_takes_the_higher_count_of_each_chain_and_is_commutative_and_associative() => Prop.ForAll(Pairs, Pairs, Pairs, (p, q, r) =>
    {
        HistoryClock a = ClockOf(p), b = ClockOf(q), c = ClockOf(r);
        var max = HistoryClock.Max(a, b);
        foreach (var (chain, _) in p.Concat(q)) Assert.Equal(Math.Max(a.Get(chain), b.Get(chain)), max.Get(chain));
        AssertSame(max, HistoryClock.Max(b, a));
        AssertSame(HistoryClock.Max(max, c), HistoryClock.Max(a, HistoryClock.Max(b, c)));
        AssertSame(ClockOf([.. p, .. q]), max);
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Merging_two_vector_clocks_returns_the_existing_instance_if_one_includes_the_other() => Prop.ForAll(Pairs, Pairs, (p, q) =>
    {
        HistoryClock a = ClockOf(p), b = ClockOf([.. p, .. q]);
        Assert.Same(b, HistoryClock.Max(b, a));
        AssertSame(b, HistoryClock.Max(a, b));
        var max = HistoryClock.Max(a, ClockOf(q));
        Assert.Same(max, HistoryClock.Max(max, a));
        Assert.Same(a, HistoryClock.Max(a, a));
        Assert.Same(a, HistoryClock.Max(a, HistoryClock.Empty));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Updating_a_vector_clock_returns_the_same_instance_if_the_new_count_is_not_higher() => Prop.ForAll(Pairs, pairs =>
    {
        var clock = ClockOf(pairs);
        foreach (var (chain, count) in pairs) Assert.Same(clock, clock.With(chain, count));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Comparing_two_vector_clocks_lists_exactly_the_chains_whose_counts_differ() => Prop.ForAll(Pairs, Pairs, (p, q) =>
    {
        HistoryClock a = ClockOf(p), b = ClockOf(q);
        var expected = p.Concat(q).Select(x => x.Chain).Distinct().Order()
            .Select(chain => new ClockDifference(chain, a.Get(chain), b.Get(chain))).Where(d => d.Left != d.Right);
        Assert.Equal(expected, HistoryClock.Differences(a, b));
    }).QuickCheckThrowOnFailure();

    [Fact]
    public void Changing_one_of_many_chains_in_a_vector_clock_allocates_little_memory()
    {
        var clock = HistoryClock.Empty;
        for (int chain = 0; chain < 1 << 16; chain++) clock = clock.With(chain, chain + 1);
        // A background collection can add 8 KB to one measurement.
        Assert.InRange(Math.Min(Allocated(), Allocated()), 0, 4096);

        long Allocated()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            var next = clock.With(12345, 999_999);
            var max = HistoryClock.Max(clock, next);
            var differences = HistoryClock.Differences(clock, max);
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal([new ClockDifference(Chain: 12345, Left: 12346, Right: 999_999)], differences);
            return allocated;
        }
    }

    private static void AssertSame(HistoryClock a, HistoryClock b) => Assert.Empty(HistoryClock.Differences(a, b));

    private static HistoryClock ClockOf((int Chain, int Count)[] pairs)
    {
        var clock = HistoryClock.Empty;
        foreach (var (chain, count) in pairs) clock = clock.With(chain, count);
        return clock;
    }

    // Chains near each other and far apart, so that tries of all heights meet.
    private static Arbitrary<(int Chain, int Count)[]> Pairs => (
        from height in Gen.Choose(0, 7)
        from chain in Gen.Choose(0, 40)
        from count in Gen.Choose(1, 5)
        select (Chain: chain << Math.Min(25, height * 4), Count: count)).ArrayOf().ToArbitrary();
}
