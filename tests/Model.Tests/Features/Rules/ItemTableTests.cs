using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The items of a snapshot.</summary>
public sealed class ItemTableTests
{
    [Fact]
    public void Maps_on_saved_items_behave_like_dictionaries()
    {
        var random = new Random(1);
        ItemMap[] maps = [ItemMap.Empty, ItemMap.Empty, ItemMap.Empty, ItemMap.Empty];
        var models = Array.ConvertAll(maps, _ => new SortedDictionary<string, Literal.Map>(StringComparer.Ordinal));
        string[] keys = [.. new[] { "a", "ab", "B", "b", "\n", "é", "\uffee", "😀" }.Order(StringComparer.Ordinal)];
        for (int step = 0; step < 2000; step++)
        {
            var (from, to, key) = (random.Next(4), random.Next(4), keys[random.Next(keys.Length)]);
            var item = random.Next(3) == 0 ? null : Literal.Map.Of(("n\ud800", random.Next(3) / 3.0));
            (maps[to], models[to]) = (maps[from].With(key, item), new(models[from], StringComparer.Ordinal));
            if (item is null) models[to].Remove(key);
            else models[to][key] = item;
            if (random.Next(8) == 0) maps = SaveAndRestore(maps);

            Assert.Equal(models[to].ToArray(), maps[to].Items);
            Assert.Equal(models[to].Count, maps[to].Count);
            Assert.Equal(keys.Select(each => models[to].GetValueOrDefault(each)), keys.Select(each => maps[to][each]));
            Assert.Equal(keys.Where(each => !Equals(maps[0][each], maps[to][each])), maps[to].KeysDifferingFrom(maps[0]));
        }
    }

    private static ItemMap[] SaveAndRestore(ItemMap[] maps)
    {
        var writer = new SnapshotWriter();
        ItemTableBuilder.Build(maps, []).Save(writer);
        return ItemTable.Restore(new(writer.ToArray())).ToMaps();
    }
}
