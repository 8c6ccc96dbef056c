using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

/// <summary>Tags that are searched for as a store spelled them. What the answers have to be, <see cref="RandomGraphTests"/> knows: half of its logs were restored.</summary>
public class UnreadTagsTests
{
    [Fact]
    public void Searching_the_stored_index_tags_of_entries_does_not_match_the_bytes_of_a_tag_inside_another_tag()
    {
        var wanted = new Tag("k", "v");
        var tags = Restored([new("other", "\0\u0001k\0\u0001v")], [wanted], [new("k", "vv")], [new("k", "v"), new("x", "y")]);
        Assert.Equal([1, 3], Find(tags, wanted));
    }

    [Fact]
    public void Searching_for_an_index_tag_that_is_too_long_to_store_finds_nothing()
    {
        var tags = Restored([[new("k", "v")]]);
        Assert.Empty(Find(tags, new Tag("k", new string('v', 70_000))));
        Assert.Empty(Find(tags, new Tag(new string('k', 70_000), "v")));
    }

    [Fact]
    public void A_search_by_index_tag_finds_both_stored_and_newly_appended_entries()
    {
        var wanted = new Tag("k", ContentHash.Of([1]));
        var tags = Restored([wanted], []);
        tags.Add([new("k", "v"), wanted]);
        Assert.Equal([0, 2], Find(tags, wanted));
        Assert.Equal([new("k", "v"), wanted], tags.TagsOf(2));
    }

    [Fact]
    public void Repeated_searches_of_unindexed_entry_tags_soon_recommend_building_an_index()
    {
        var tags = Restored([.. Enumerable.Range(0, 1000).Select(i => new Tag[] { new("k", $"{i}") })]);
        int asked = 0;
        for (; !tags.ShouldBuildIndex; asked++) Find(tags, new Tag("k", "none"));
        Assert.InRange(asked, 10, 100);
    }

    private static int[] Find(UnindexedTags tags, Tag wanted) =>
        tags.TryFind(TagFilter.Of(wanted), entry => (0, entry), out var terms) == true ? [.. Enumerable.Range(0, terms[0].Count).Select(k => terms[0].Position(0, k))] : [];

    private static UnindexedTags Restored(params Tag[][] tags)
    {
        var log = new DagLog();
        for (int i = 0; i < tags.Length; i++) log.Append(new(ContentHash.Of(BitConverter.GetBytes(i)), log.Frontier), tags[i]);
        return new([StoredLogs.Block(log, 0, 1), .. tags.Length > 1 ? [StoredLogs.Block(log, 1, tags.Length - 1)] : Array.Empty<LogBlock>()]);
    }
}
