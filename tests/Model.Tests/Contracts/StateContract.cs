using System.Text;
using Hhs.Model.Tests.States;
using Hhs.Model.Tests.Types;

namespace Hhs.Model.Tests.Contracts;

/// <summary>The part of the contract about states.</summary>
public abstract partial class ReplicatedTypeContract
{
    [Theory, MemberData(nameof(Seeds))]
    public void A_snapshot_does_not_depend_on_the_order_in_which_entries_arrived(int seed, bool guarded)
    {
        var history = Generate(seed, guarded);
        var random = new Random(seed * 59);
        MemoryReplica here = Full(history), there = new(history.Entries[0].Hash, Registry, history.Authority);
        ObjectState? before = null;
        while (there.Log.Count < here.Log.Count)
        {
            Deliver(history.Entries, there, random, whole: random.Next(6) == 0);
            if (there.Log.Count == 0) continue;
            var at = random.Next(4) == 0 ? history.RandomVersion(there, random) : there.Log.FrontierVersion;
            var state = ObjectState.Of(there.Replica.Object!, at, before);
            Assert.True(here.Log.TryVersion(there.Log.PositionOf(at), out var same));
            if (ObjectState.Of(here.Replica.Object!, same).Head != state.Head)
                Assert.Fail($"seed {seed}:\n{StateText.Story(here.Replica.Object!, same)}\n{StateText.Story(there.Replica.Object!, at)}");
            before = state;
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void A_snapshot_built_incrementally_equals_one_built_from_scratch(int seed, bool guarded)
    {
        var history = Generate(seed, guarded);
        var random = new Random(seed * 71);
        var replica = Full(history);
        var obj = replica.Replica.Object!;
        for (int i = 0; i < 10; i++)
        {
            ObjectState? state = null;
            for (var at = history.RandomVersion(replica, random); ; at = replica.Log.MinimalCover(replica.Log.VersionOf([.. at.Tips, .. history.RandomVersion(replica, random).Tips])))
            {
                var anew = ObjectState.Of(obj, at);
                state = ObjectState.Of(obj, at, state);
                if (anew.Head != state.Head) Assert.Fail($"seed {seed}:\n{Describe(anew)}\n{Describe(state)}");
                if (random.Next(4) == 0) break;
            }
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Looking_up_a_snapshot_item_by_key_gives_the_same_item_as_listing_all_items(int seed, bool guarded)
    {
        var history = Generate(seed, guarded);
        var random = new Random(seed * 79);
        var replica = Full(history);
        var obj = replica.Replica.Object!;
        for (int i = 0; i < 6; i++)
        {
            var at = history.RandomVersion(replica, random);
            foreach (var collection in obj.StateAt(at).Where(each => each.Find is not null))
            {
                Assert.Equal(collection.Name, obj.CollectionAt(at, collection.Name)?.Name);
                Assert.Empty(collection.ChangedKeysSince?.Invoke(at) ?? []);
                foreach (var item in collection.Items())
                {
                    var found = Assert.NotNull(collection.Find!(item.Key));
                    Same(Text(item), Text(found), seed);
                }
                Assert.Null(collection.Find!(Encoding.UTF8.GetBytes("no such key")));
            }
        }
    }

    private static string Describe(ObjectState state) => string.Join('\n', state.Collections.Select(name =>
        state.TryGet(name, out var tree) ? $"{name} {string.Join(", ", tree.Leaves.SelectMany(leaf => leaf.Items).Select(item => $"{Convert.ToHexString(item.Key.Span)} {Encoding.UTF8.GetString(item.ValueOrDigest.Span)}"))}" : name));

    private static string Text(StateItem item) => $"{Convert.ToHexString(item.Key.Span)} {Encoding.UTF8.GetString(item.Value.Span)} {item.Size}";
}
