using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

public class DagLogTests
{
    private readonly DagLog _log = new();

    [Fact]
    public void An_empty_history_graph_has_no_heads_and_answers_queries_with_empty_results()
    {
        Assert.Equal(Position.Empty, _log.Frontier);
        Assert.True(_log.TryVersion(Position.Empty, out var empty));
        Assert.Empty(_log.EntriesIn(empty));
        Assert.Empty(_log.Cover(empty, TagFilter.Any));
        Assert.Empty(_log.ConcurrentCover(empty, empty, TagFilter.Any));
        Assert.Empty(_log.TagValues("elmts"));
        var fork = _log.Fork(empty, empty);
        Assert.Empty(fork.ForkA);
        Assert.Empty(fork.Common);
        Assert.True(fork.CommonFrontier.Tips.IsEmpty);
        Assert.Throws<ArgumentException>(() => _log.Meet());
    }

    [Fact]
    public void Two_root_entries_of_a_history_graph_share_no_history_and_each_forms_its_own_branch()
    {
        int a = Add(), b = Add();
        var fork = _log.Fork(_log.VersionOf(a), _log.VersionOf(b));
        Assert.True(fork.CommonFrontier.Tips.IsEmpty);
        Assert.Empty(fork.Common);
        Assert.Equal([a], fork.ForkA);
        Assert.Equal([b], fork.ForkB);
    }

    [Fact]
    public void A_version_keeps_the_same_entries_while_the_history_graph_grows()
    {
        int root = Add(), a = Add(root);
        var version = _log.FrontierVersion;
        var position = _log.Frontier;
        int b = Add(a), c = Add(root);
        Assert.Equal([root, a], _log.EntriesIn(version));
        Assert.Equal(position, _log.PositionOf(version));
        Assert.False(_log.Includes(version, b));
        Assert.False(_log.Includes(version, c));
        Assert.Equal([b, c], _log.EntriesBetween(version, _log.FrontierVersion));
    }

    [Fact]
    public void SingleEntryTags_returns_each_index_tag_that_only_one_history_entry_has_together_with_that_entry()
    {
        var random = new Random(1);
        var bearers = new Dictionary<string, int>();
        for (int i = 0; i < 200; i++)
        {
            Tag[] tags = [.. Enumerable.Range(0, random.Next(4)).Select(_ => new Tag("k", $"{random.Next(400)}")).Distinct()];
            Add(i == 0 ? [] : [random.Next(Math.Max(0, i - 4), i)], [.. tags, new Tag("other", $"{i}")]);
            foreach (var tag in tags) bearers[tag.Value] = bearers.GetValueOrDefault(tag.Value) + 1;
        }
        foreach (var version in (DagVersion[])[_log.FrontierVersion, _log.VersionOf(199), _log.VersionOf(80)])
        {
            foreach (var passes in (Func<int, bool>?[])[null, entry => entry % 3 > 0])
            {
                var covers = _log.TagValues("k").Where(tag => bearers[tag.Value] == 1)
                    .SelectMany(tag => _log.Cover(version, TagFilter.Of(tag), passes).Select(entry => (tag.Value, entry))).ToList();
                Assert.NotEmpty(covers);
                Assert.Equal(covers, _log.SingleEntryTags("k", version, passes));
            }
        }
        Assert.Empty(_log.SingleEntryTags("unknown", _log.FrontierVersion, null));
    }

    [Fact]
    public void A_search_for_the_latest_matching_history_entries_does_not_test_the_ancestors_of_a_match()
    {
        int last = Add([]);
        for (int i = 0; i < 100; i++) last = Add([last], new Tag("k", "v"));
        var asked = new List<int>();
        var filter = TagFilter.Of(new Tag("k", "v"));
        Assert.Equal([last - 2], _log.Cover(_log.FrontierVersion, filter, e => { asked.Add(e); return e <= last - 2; }));
        Assert.Equal([last, last - 1, last - 2], asked);
    }

    [Fact]
    public void A_search_for_the_latest_matching_history_entries_returns_them_in_hash_order_and_not_in_arrival_order()
    {
        int root = Add();
        for (int i = 0; i < 50; i++) Add([root], new Tag("k", "v"));
        var cover = _log.Cover(_log.FrontierVersion, TagFilter.OfKeys("k"));
        Assert.Equal(50, cover.Count);
        string[] texts = [.. cover.Select(e => _log.HashOf(e).ToString())];
        Assert.Equal(texts.Order(StringComparer.Ordinal), texts);
    }

    [Fact]
    public void An_index_tag_of_an_entry_given_as_text_equals_the_same_tag_given_as_a_hash()
    {
        var hash = ContentHash.Of([7]);
        int entry = Add([], new Tag("elmts", hash.ToString()), new Tag("elmts", hash));
        Assert.Equal([entry], _log.Cover(_log.FrontierVersion, TagFilter.Of(new Tag("elmts", hash))));
        Assert.Equal([new Tag("elmts", hash)], _log.TagValues("elmts"));
    }

    [Fact]
    public void Five_writers_that_fork_and_merge_repeatedly_need_only_five_linear_chains_in_the_history_index()
    {
        int joined = Add();
        for (int round = 0; round < 1000; round++)
        {
            int[] forked = [.. Enumerable.Range(0, 5).Select(_ => Add(joined))];
            joined = Add(forked);
        }
        Assert.Equal(5, _log.Chains.Count);
    }

    [Fact]
    public void Appending_to_a_linear_history_allocates_no_new_vector_clock()
    {
        int last = Add(Add(), Add(), Add());
        for (int i = 0; i < 5000; i++) last = Add(last);   // lets the lists grow
        var header = Header([last]);
        long before = GC.GetAllocatedBytesForCurrentThread();
        _log.Append(header, []);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 64);
    }

    [Fact]
    public void History_entries_that_join_two_wide_branches_over_and_over_cost_little_memory_each()
    {
        // A hostile peer's shape: each small entry joins two histories that share almost nothing.
        int root = Add();
        int[] wide = [.. Enumerable.Range(0, 2000).Select(_ => Add(root))];
        int even = Add([.. wide.Where(e => e % 2 == 0)]), odd = Add([.. wide.Where(e => e % 2 == 1)]);
        for (int i = 0; i < 200; i++) Join();
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 200; i++) Join();
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before) / 200, 0, 6_000);   // about 3 400; 15 500 without the memo

        void Join()
        {
            even = Add(even, Add(root));
            Add(even, odd);
        }
    }

    [Fact]
    public void Queries_give_correct_results_for_20000_concurrent_entries()
    {
        // 20 000 concurrent entries, all in one frontier, then merged 1000 at a time.
        int root = Add();
        var barrier = new Tag("barrier", "t");
        int[] wide = [.. Enumerable.Range(0, 20_000).Select(_ => Add([root], barrier))];
        Assert.Equal(20_000, _log.Cover(_log.FrontierVersion, TagFilter.Of(barrier)).Count);
        Assert.Equal(19_999, _log.ConcurrentCover(_log.FrontierVersion, _log.VersionOf(wide[0]), TagFilter.Of(barrier)).Count);
        int[] merges = [.. wide.Chunk(1000).Select(some => Add(some))];
        int top = Add(merges);
        Assert.Equal([top], _log.MinimalCover(_log.VersionOf([top, .. wide])).Tips.ToArray());
        var fork = _log.Fork(_log.VersionOf(top), _log.VersionOf(root));
        Assert.Equal(20_000, fork.ForkA.Count);
        Assert.Equal([root], fork.Common);
    }

    private int Add(params int[] prev) => Add(prev, []);

    private int Add(int[] prev, params Tag[] tags) => _log.Append(Header(prev), tags);

    private Header Header(int[] prev) =>
        new(ContentHash.Of(BitConverter.GetBytes(_log.Count)), Position.Of([.. prev.Select(_log.HashOf)]));
}
