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

    [Fact]
    public void The_index_of_stored_entries_has_the_tags_that_were_stored()
    {
        var random = new Random(1);
        string[] keys = ["", "field", "fielD", "feld", "größe"];
        string[] texts = ["", "a", "b", "ä", "🙂", new('a', 43), new('a', 44), new('a', 300)];
        string[] values = [.. texts, .. Enumerable.Range(0, 200).Select(i => $"{ContentHash.Of([(byte)i])}")];
        Tag[][] stored = [.. Enumerable.Range(0, 2000).Select(_ => Enumerable.Range(0, random.Next(5)).Select(_ => AnyTag()).ToArray())];
        var index = new TagIndex(entry => (0, entry));

        Restored(stored).AddTo(index);

        Assert.Equal(stored, Enumerable.Range(0, stored.Length).Select(index.TagsOf));
        foreach (string key in keys) Assert.Equal(stored.SelectMany(tags => tags).Where(tag => tag.Key == key).Distinct(), index.TagsUnder(key));

        Tag AnyTag() => new(keys[random.Next(keys.Length)], values[random.Next(random.Next(2) == 0 ? texts.Length : values.Length)]);
    }

    [Theory]
    [InlineData(1), InlineData(2), InlineData(100)]
    public void A_log_that_is_indexed_in_steps_has_all_tags_also_those_that_were_appended_in_between(int stepsMax)
    {
        var source = new DagLog();
        while (source.Count < 40) Append(source);
        LogBlock[] blocks = [.. Enumerable.Range(0, 8).Select(block => StoredLogs.Block(source, 5 * block, 5))];
        var log = new DagLog(new([.. Enumerable.Range(0, 40).Select(source.HashOf)], blocks), (_, _) => default);

        int steps = 0;
        for (; steps < stepsMax && log.IndexMoreTags(10); steps++) Append(log);

        Assert.Equal(Math.Min(stepsMax, 4), steps);
        Assert.Equal(Enumerable.Range(0, log.Count).Select(TagOf), log.Index.TagsUnder("k"));
        Assert.All(Enumerable.Range(0, log.Count), entry => Assert.Equal([TagOf(entry)], log.TagsOf(entry)));

        static Tag TagOf(int entry) => new("k", $"{entry}");

        static void Append(DagLog to) => to.Append(Entry.Make($"{to.Count}", to.Frontier).Header, [TagOf(to.Count)]);
    }

    [Fact]
    public void The_index_refuses_a_block_with_the_tags_of_too_few_entries()
    {
        var block = new LogBlock(Count: 2, Prev: default, Tags: new byte[] { 0 });

        Assert.Throws<InvalidDataException>(() => new UnindexedTags([block]).AddTo(new(entry => (0, entry))));
    }

    [Fact]
    public void The_index_refuses_an_entry_whose_last_tag_is_cut_off()
    {
        Tag[] tags = [new("k", "text"), new("k", "more"), new("h", ContentHash.Of([1])), new("h", ContentHash.Of([1]))];
        byte[] whole = TagCode.Encode(tags);
        int[] wholeLengths = [.. Enumerable.Range(0, tags.Length + 1).Select(count => TagCode.Encode(tags[..count]).Length)];
        for (int length = 0; length <= whole.Length; length++)
        {
            bool isRead = new TagIndex(entry => (0, entry)).TryAdd([(byte)length, .. whole[..length]], new());
            Assert.Equal(wholeLengths.Contains(length), isRead);
        }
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
