using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Ruled;

public sealed class FieldIndexTests
{
    [Fact]
    public void Each_version_of_a_map_finds_the_items_that_a_scan_finds_whenever_its_index_was_built()
    {
        var random = new Random(1);
        Literal[] values = [1, -1, 0.5, "1", "true", "", true, false, "'", new string('a', 256), new string('a', 257), new Literal.Array(1)];
        List<ItemMap> versions = [ItemMap.Empty.With("first", Literal.Map.Empty)];
        for (int step = 0; step < 3_000; step++)
        {
            // Earlier versions go on too, as after a rollback. There are more properties than a map keeps indexes.
            var items = versions[^random.Next(1, Math.Min(versions.Count, 3) + 1)];
            var (key, field, value) = ($"k{random.Next(20)}", $"f{random.Next(10)}", values[random.Next(values.Length)]);
            versions.Add(random.Next(20) switch
            {
                0 => Saved(items, versions[random.Next(versions.Count)]),
                1 => items.With(key, null),
                _ => items.With(key, (items[key] ?? Literal.Map.Empty).With(field, value)),
            });

            var (searched, wanted) = (versions[^1], values[random.Next(values.Length)]);
            if (random.Next(3) > 0 || !FieldIndex.CanSearchFor(RuleValue.Stored(wanted))) continue;
            var scanned = searched.Items.Where(item => wanted.Equals(item.Value[field])).Select(item => item.Key);
            Assert.Equal(scanned.ToArray(), searched.IndexOn(field).KeysOf(RuleValue.Stored(wanted)).ToArray());
        }
    }

    [Fact]
    public void A_version_has_the_last_order_that_a_scan_finds_and_searches_only_if_the_last_item_has_changed()
    {
        var (random, items) = (new Random(1), ItemMap.Empty.With("k0", Literal.Map.Empty));
        Literal[] values = ["1", "a", "a1", "b", "z0", "~", 7];
        for (int step = 0; step < 1_000; step++)
        {
            var (before, key) = (items.LastOrderIn("place"), $"k{random.Next(5)}");
            items = Saved(items.With(key, random.Next(4) == 0 ? null : Literal.Map.Of(("place", values[random.Next(values.Length)]))), items);

            var after = items.LastOrderIn("place");
            var valid = items.Items.Select(item => item.Value.Text("place") ?? "").Where(order => order is not ("z0" or "~"));
            Assert.Equal(valid.Max(StringComparer.Ordinal) ?? "", after.Order);
            if (before.Key != key && after.Key != key) Assert.Same(before, after);
        }
    }

    private static ItemMap Saved(ItemMap items, ItemMap other)
    {
        var saved = ItemTableBuilder.Build([items, other], []).ToMaps()[0];
        saved.ShareIndexesOf(items);
        return saved;
    }
}
