using System.Reflection;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

/// <summary>Logs with so many large vector clocks that they keep only some of them.</summary>
public class WideLogTests
{
    private static readonly Tag Marked = new("marked", "t"), Rare = new("rare", "t");
    private readonly Random _random = new(1);
    private DagLog _log = new();

    public enum Shape { PairsOfGroups, RandomPairs, Ladders, ForksOfMerges }

    public static TheoryData<Shape> Shapes => [.. Enum.GetValues<Shape>()];

    [Theory, MemberData(nameof(Shapes)), Trait("Category", "Long")]
    public void The_clocks_of_a_log_and_of_its_versions_take_memory_in_proportion_to_its_entries(Shape shape)
    {
        Grow(shape, branches: 2_000, merges: 2_000);
        var versions = Enumerable.Range(0, _log.Count).Select(entry => _log.VersionOf(_log.PrevOf(entry))).ToList();
        Assert.All(versions.Skip(1), version => Assert.Equal(1, Math.Sign(version.Clock.Get(0))));
        Assert.InRange(BytesOfClocks(versions) / _log.Count, 1, 900);

        _log = StoredLogs.Restore(_log, _random);
        Assert.InRange(BytesOfClocks([]) / _log.Count, 1, 600);
    }

    [Theory, MemberData(nameof(Shapes)), Trait("Category", "Long")]
    public void Queries_give_the_same_results_with_clocks_that_are_computed_on_demand(Shape shape)
    {
        Grow(shape, branches: 400, merges: 900);
        if (shape is Shape.Ladders or Shape.RandomPairs) _log = StoredLogs.Restore(_log, _random);
        Assert.InRange(Enumerable.Range(0, _log.Count).Count(entry => _log.Clocks.LazyOf(entry) is not null), 100, _log.Count);
        var histories = new List<bool[]>();
        for (int entry = 0; entry < _log.Count; entry++)
        {
            histories.Add(HistoryOf(_log.PrevOf(entry).ToArray()));
            histories[entry][entry] = true;
        }

        for (int i = 0; i < 20_000; i++)
        {
            var (entry, later) = (i % 2 == 0 ? Any() : 1 + (i % 7), Any());
            Assert.Equal(histories[later][entry], _log.Precedes(entry, later));
        }
        for (int i = 0; i < 60; i++)
        {
            int[] tips = [.. Enumerable.Range(0, 1 + (i % 12)).Select(_ => Any()).Distinct().Order()];
            var (version, other) = (_log.VersionOf(tips), Any());
            var rare = _log.Cover(version, TagFilter.Of(Rare));
            int[] all = [.. Enumerable.Range(0, _log.Count).Where(entry => tips.Any(tip => histories[tip][entry]))];
            Assert.Equal(all, Enumerable.Range(0, _log.Count).Where(entry => _log.Includes(version, entry)));
            Assert.Equal(all.Where(entry => !histories[other][entry]), _log.EntriesBetween(_log.VersionOf(other), version));
            Assert.Equal(all.Length, _log.HistorySizeOf(version));
            Assert.Equal(Latest(tips), _log.MinimalCover(version).Tips.ToArray());
            Assert.Equal(Latest([.. all.Where(entry => _log.TagsOf(entry).Contains(Marked))]), _log.Cover(version, TagFilter.Of(Marked)).Order());
            Assert.Equal(Latest([.. all.Where(entry => _log.TagsOf(entry).Contains(Rare))]), rare.Order());
        }

        int Any() => _random.Next(_log.Count);

        IEnumerable<int> Latest(int[] entries) => entries.Where(entry => !entries.Any(later => later != entry && histories[later][entry]));

        bool[] HistoryOf(int[] entries)
        {
            bool[] history = new bool[_log.Count];
            foreach (int entry in entries)
            {
                for (int earlier = 0; earlier <= entry; earlier++) history[earlier] |= histories[entry][earlier];
            }
            return history;
        }
    }

    [Theory, MemberData(nameof(Shapes)), Trait("Category", "Long")]
    public void Asking_all_entries_for_the_same_ancestor_takes_a_few_steps_for_each(Shape shape)
    {
        Grow(shape, branches: 2_000, merges: 2_000);
        var lazy = Enumerable.Range(0, _log.Count).Select(_log.Clocks.LazyOf).OfType<LazyClock>().Distinct().ToList();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int entry = _log.Count - 1; entry > 0; entry--) _log.Precedes(1, entry);

        // A computed clock would be allocated.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
        Assert.InRange(lazy.Sum(clock => clock.SearchSteps), 1, 2 * lazy.Sum(clock => clock.Tips.Length + 1));
    }

    [Fact, Trait("Category", "Long")]
    public void A_log_with_very_costly_merges_does_not_compute_their_clocks_when_it_is_loaded()
    {
        Grow(Shape.PairsOfGroups, branches: 32_000, merges: 4_000, groups: 8);
        var block = StoredLogs.Block(_log, 0, _log.Count);
        ContentHash[] hashes = [.. Enumerable.Range(0, _log.Count).Select(_log.HashOf)];
        long before = GC.GetAllocatedBytesForCurrentThread();
        _log = new(new(hashes, [block]), (hash, _) => hash);

        // All clocks together have 600 MB.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 300_000_000);
    }

    [Theory]
    [InlineData(5), InlineData(60), InlineData(100)]
    public void A_log_whose_writers_all_write_and_merge_at_once_keeps_all_clocks(int writers)
    {
        int[] heads = [Add()];
        for (int round = 0; round < 10; round++) heads = [.. Enumerable.Range(0, writers).Select(_ => Add(heads))];
        Assert.All(Enumerable.Range(0, _log.Count), entry => Assert.Null(_log.Clocks.LazyOf(entry)));
    }

    private void Grow(Shape shape, int branches, int merges, int groups = 40)
    {
        int root = Add();
        int[] tips = [.. Enumerable.Range(0, branches).Select(_ => Add(root))];
        var merged = new List<int>();
        for (int i = 0; i < groups; i++)
        {
            _random.Shuffle(tips);
            merged.Add(Add(tips[..(branches / 8)]));
        }
        for (int i = 0; i < merges; i++)
        {
            int group = merged[_random.Next(groups)], other = merged[_random.Next(groups)];
            merged.Add(shape switch
            {
                Shape.PairsOfGroups => Add(group, other),
                Shape.RandomPairs => Add(merged[_random.Next(merged.Count)], merged[_random.Next(merged.Count)]),
                Shape.Ladders => Add([merged[^_random.Next(20, 30)], .. tips.Where(_ => _random.Next(branches) < 16).Select(tip => Continue(tip, i))]),
                _ => i % 3 == 0 ? Add(group, other) : Add(merged[^_random.Next(1, 6)]),
            });
        }

        int Continue(int tip, int step) => step % 50 == 0 ? Add(tip) : tip;
    }

    private int Add(params int[] prev)
    {
        var header = new Header(ContentHash.Of(BitConverter.GetBytes(_log.Count)), Position.Of([.. prev.Select(_log.HashOf)]));
        return _log.Append(header, _log.Count is 0 or 1 or 405 or 410 or 460 ? [Rare] : _log.Count % 9 == 0 ? [Marked] : []);
    }

    // Counts the tries' nodes, because the size of the heap would include other tests.
    private long BytesOfClocks(List<DagVersion> versions)
    {
        var root = typeof(HistoryClock).GetField("_root", BindingFlags.Instance | BindingFlags.NonPublic)!;
        var ofEntries = Enumerable.Range(0, _log.Count).Select(entry => _log.Clocks.LazyOf(entry) is { } lazy ? lazy.Cached : _log.Clocks[entry]);
        var ofVersions = versions.Select(version => version.Lazy is { } lazy ? lazy.Cached : version.Clock);
        var seen = new HashSet<object>();
        return ofEntries.Concat(ofVersions).OfType<HistoryClock>().Sum(clock => BytesOf(root.GetValue(clock)));

        long BytesOf(object? node) => node is null || !seen.Add(node) ? 0
            : node is object?[] children ? 24 + (8 * children.Length) + children.Sum(BytesOf) : 24 + (4 * ((int[])node).Length);
    }
}
