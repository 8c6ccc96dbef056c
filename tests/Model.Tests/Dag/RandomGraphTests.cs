using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

/// <summary>Every query against the naive graph, over many random graphs of six shapes. A failure names its seed.</summary>
public class RandomGraphTests
{
    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void History_heads_and_minimal_sets_of_latest_entries_match_a_naive_graph_implementation(int block) => Each(block, graph =>
    {
        Assert.Equal(graph.Naive.Frontier(), graph.Log.Frontier.Select(h => graph.Log.TryIndex(h, out int e) ? e : -1));
        for (int i = 0; i < 4; i++)
        {
            int[] position = graph.Position();
            var cover = graph.Log.MinimalCover(graph.Log.VersionOf(position));
            Assert.Equal(graph.Naive.MinimalCover(position), graph.Naive.Sorted(cover.Tips.ToArray()));
            Assert.Empty(HistoryClock.Differences(cover.Clock, graph.Log.VersionOf(position).Clock));
        }
    });

    [Theory]
    [InlineData(16)]
    [InlineData(17)]
    [InlineData(300)]
    public void A_version_with_many_heads_has_the_history_and_the_minimal_heads_of_a_naive_graph_implementation(int writers)
    {
        var (log, naive, random) = (new DagLog(), new NaiveGraph(), new Random(writers));
        Append([]);
        for (int i = 0; i < writers; i++) Append([0]);
        for (int i = 0; i < 200; i++) Append([.. AnyEntries(3).Distinct()]);

        for (int i = 0; i < 20; i++)
        {
            int[] heads = AnyEntries(8 + i);
            var version = log.VersionOf(heads);
            Assert.Equal(naive.History(heads).Order(), log.EntriesBetween(DagVersion.Empty, version));
            Assert.Equal(naive.MinimalCover(heads), naive.Sorted(log.MinimalCover(version).Tips.ToArray()));
        }

        int[] AnyEntries(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Next(log.Count))];

        void Append(int[] prev)
        {
            var header = new Header(ContentHash.Of(BitConverter.GetBytes(log.Count)), Position.Of([.. prev.Select(log.HashOf)]));
            log.Append(header, []);
            naive.Append(header.Hash, prev, []);
        }
    }

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void Ancestry_queries_match_a_naive_graph_implementation(int block) => Each(block, graph =>
    {
        int[] a = graph.Position(), b = graph.Position();
        var inA = graph.Naive.History(a);
        var inB = graph.Naive.History(b);
        DagVersion versionA = graph.Log.VersionOf(a), versionB = graph.Log.VersionOf(b);
        Assert.Equal(inA.Order(), graph.Log.EntriesIn(versionA));
        Assert.Equal(inB.Except(inA).Order(), graph.Log.EntriesBetween(versionA, versionB));
        Assert.Equal(inA.IsSupersetOf(inB), graph.Log.Includes(versionA, versionB));
        for (int entry = 0; entry < graph.Log.Count; entry++)
        {
            Assert.Equal(inA.Contains(entry), graph.Log.Includes(versionA, entry));
            int other = graph.Entry();
            Assert.Equal(graph.Naive.History([other]).Contains(entry), graph.Log.Precedes(entry, other));
        }
    });

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void The_common_history_and_the_fork_points_of_versions_match_a_naive_graph_implementation(int block) => Each(block, graph =>
    {
        for (int i = 0; i < 4; i++)
        {
            int[] a = graph.Position(), b = graph.Chance(8) ? a : graph.Position();
            var expected = graph.Naive.Fork(a, b);
            var fork = graph.Log.Fork(graph.Log.VersionOf(a), graph.Log.VersionOf(b));
            Assert.Equal(expected.CommonFrontier, graph.Naive.Sorted(fork.CommonFrontier.Tips.ToArray()));
            Assert.Equal(expected.Common, fork.Common);
            Assert.Equal(expected.ForkA, fork.ForkA);
            Assert.Equal(expected.ForkB, fork.ForkB);

            int[][] three = [a, b, graph.Position()];
            var meet = graph.Log.Meet([.. three.Select(p => graph.Log.VersionOf(p))]);
            Assert.Equal(graph.Naive.Meet(three), graph.Naive.Sorted(meet.Tips.ToArray()));
        }
    });

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void Searches_for_the_latest_history_entries_that_pass_a_filter_match_the_specified_algorithm(int block) => Each(block, graph =>
    {
        for (int i = 0; i < 6; i++)
        {
            int[] from = graph.Position();
            var filter = graph.Filter();
            var predicate = graph.Predicate();
            Assert.Equal(graph.Naive.Cover(from, filter, predicate), graph.Log.Cover(graph.Log.VersionOf(from), filter, predicate));
            Assert.Equal(graph.Naive.Cover(from, filter, _ => true), graph.Log.Cover(graph.Log.VersionOf(from), filter));
        }
    });

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void Searches_for_the_latest_matching_entries_concurrent_with_a_version_match_the_specified_algorithm(int block) => Each(block, graph =>
    {
        for (int i = 0; i < 6; i++)
        {
            int[] from = graph.Position(), to = graph.Position();
            var filter = graph.Filter();
            var predicate = graph.Predicate();
            Assert.Equal(
                graph.Naive.ConcurrentCover(from, to, filter, predicate),
                graph.Log.ConcurrentCover(graph.Log.VersionOf(from), graph.Log.VersionOf(to), filter, predicate));
        }
    });

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void Searches_for_entries_concurrent_with_any_one_head_of_a_version_match_a_naive_graph_implementation(int block) => Each(block, graph =>
    {
        for (int i = 0; i < 6; i++)
        {
            int[] from = graph.Position(), to = graph.Position();
            var filter = graph.Filter();
            var predicate = graph.Predicate();
            Assert.Equal(
                graph.Naive.ConcurrentCoverBesideATip(from, to, filter, predicate),
                graph.Log.ConcurrentCover(graph.Log.VersionOf(from), graph.Log.VersionOf(to), filter, predicate, lackingAnyTip: true));
            int entry = graph.Entry();
            Assert.Equal(graph.Naive.IsBesideATip(to, entry), graph.Log.IsConcurrent(graph.Log.VersionOf(to), entry, lackingAnyTip: true));
        }
    });

    [Theory, Trait("Category", "Long")]
    [MemberData(nameof(Blocks))]
    public void A_history_graph_returns_the_entry_headers_and_index_tags_that_were_appended(int block) => Each(block, graph =>
    {
        for (int entry = 0; entry < graph.Log.Count; entry++)
        {
            Assert.Equal(graph.Tags[entry], graph.Log.TagsOf(entry));
            var header = graph.Log.HeaderOf(entry);
            Assert.Equal(graph.Log.HashOf(entry), new Header(header.PayloadHash, header.PrevEntryHashes).Hash);
            Assert.True(graph.Log.TryIndex(header.Hash, out int found));
            Assert.Equal(entry, found);
        }
        foreach (string key in new[] { "elmts", "barrier", "ref", "never" })
            Assert.Equal(graph.Tags.SelectMany(t => t).Where(t => t.Key == key).Distinct(), graph.Log.TagValues(key));
    });

    public static TheoryData<int> Blocks => [.. Enumerable.Range(0, 8)];

    private static void Each(int block, Action<RandomGraph> check)
    {
        for (int i = 0; i < SeedsPerBlock; i++)
        {
            int seed = (block * SeedsPerBlock) + i;
            try
            {
                check(new RandomGraph(seed));
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"seed {seed}: {e.Message}", e);
            }
        }
    }

    private const int SeedsPerBlock = 400;
}
