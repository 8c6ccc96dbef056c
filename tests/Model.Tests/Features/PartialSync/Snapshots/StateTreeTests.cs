using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Xunit;

namespace Hhs.Model.Tests.States;

public sealed class StateTreeTests
{
    private static readonly ContentHash Id = ContentHash.Of("an object"u8);

    [Theory, Trait("Category", "Long")]
    [InlineData(1, 10)]
    [InlineData(2, 400)]
    [InlineData(3, 5_000)]
    public void An_incrementally_updated_snapshot_Merkle_tree_has_the_same_root_as_one_built_from_scratch(int seed, int keys)
    {
        var random = new Random(seed);
        var held = new SortedDictionary<int, string>();
        var tree = StateTree.Build(Id, isKeyed: true, []);
        for (int round = 0; round < 60; round++)
        {
            var changes = new SortedDictionary<int, string?>();
            for (int i = random.Next(1, 2 + (keys / 10)); i > 0; i--) changes[random.Next(keys)] = random.Next(4) == 0 ? null : Text(random);
            foreach (var (key, value) in changes)
            {
                if (value is null) held.Remove(key);
                else held[key] = value;
            }
            tree = tree.With([.. changes.Select(change => ((ReadOnlyMemory<byte>)Key(change.Key), change.Value is { } value ? Item(change.Key, value) : (StateItem?)null))]);
            var anew = StateTree.Build(Id, isKeyed: true, held.Select(each => Item(each.Key, each.Value)));
            Assert.Equal(anew.Root, tree.Root);
            Assert.Equal(held.Count, tree.Size);
        }
    }

    [Fact]
    public void Changing_one_item_replaces_only_one_node_on_each_level_of_a_snapshot_Merkle_tree()
    {
        var tree = StateTree.Build(Id, isKeyed: true, Enumerable.Range(0, 20_000).Select(key => Item(key, "as before")));
        var changed = tree.With([(Key(7_000), Item(7_000, "changed"))]);
        Assert.NotEqual(tree.Root, changed.Root);
        for (int level = 0; level < tree.Levels.Length; level++) Assert.Single(changed.Levels[level].Nodes.Except(tree.Levels[level].Nodes, ReferenceEqualityComparer.Instance));
    }

    [Fact]
    public void The_nodes_of_a_snapshot_Merkle_tree_stay_within_their_size_limit_for_100000_keys()
    {
        var tree = StateTree.Build(Id, isKeyed: true, Enumerable.Range(0, 100_000).Select(key => Item(key, "x")));
        foreach (var level in tree.Levels.ToArray().SkipLast(1)) Assert.InRange(level.Nodes.Max(node => node.Count), 2, StateLimits.NodeRecordsMax);
        Assert.InRange(tree.Leaves.Average(leaf => leaf.Count), 28, 36);
    }

    internal static StateItem Item(int key, string value) => new(Key(key), CanonicalJson.Write(value));

    internal static byte[] Key(int key) => Encoding.UTF8.GetBytes(key.ToString("d8", System.Globalization.CultureInfo.InvariantCulture));

    private static string Text(Random random) => new('x', random.Next(1, 120));
}
