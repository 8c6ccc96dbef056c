using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Model.Tests.Dag;

public sealed class TagTableTests
{
    private static readonly ContentHash Hash = ContentHash.Of("element"u8);

    [Fact]
    public void Tags_are_numbered_by_first_appearance_and_found_again_after_the_table_has_grown()
    {
        string[] values = ["", "\ud800", new('!', ContentHash.TextLength), $"{Hash}", .. Enumerable.Range(0, 1100).Select(number => $"{number}")];
        Tag[] tags = [.. values.SelectMany(value => (Tag[])[new("", value), new("key", value), new("KEY", value)])];
        var table = new TagTable();
        for (int number = 0; number < tags.Length; number++)
        {
            Assert.False(table.TryFind(tags[number], out _));
            Assert.Equal((number, number % 3, true), (table.Add(tags[number], out int key, out bool isNew), key, isNew));
        }
        table.Reserve(count => count * 4);

        for (int number = 0; number < tags.Length; number++)
        {
            var copy = new Tag(new string(tags[number].Key.AsSpan()), tags[number].Value);
            Assert.Equal((true, number), (table.TryFind(copy, out int found), found));
            Assert.Equal((number, false), (table.Add(copy, out _, out bool isNew), isNew));
            Assert.Equal(copy, table[number]);
        }
    }

    // With linear probing, each other tag that falls into a run of used slots must walk to its end.
    [Fact]
    public void One_hash_under_many_keys_does_not_fill_a_run_of_slots()
    {
        const int Keys = 4096, Slots = Keys * 4, Run = 64;
        var used = Enumerable.Range(0, Keys).Select(key => new TagTable.HashTag(Hash, key).GetHashCode() & (Slots - 1)).ToHashSet();

        Assert.DoesNotContain(used, start => Enumerable.Range(start, Run).All(used.Contains));
    }
}
