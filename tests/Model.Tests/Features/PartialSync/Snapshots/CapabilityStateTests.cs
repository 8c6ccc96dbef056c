using Hhs.Model.Dag;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.States;

public sealed class CapabilityStateTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void A_snapshot_of_a_permissions_object_lists_identities_capabilities_and_holders(bool isOurs)
    {
        var caps = new CapabilityScript(TypeOf(isOurs), "s", Alice, Bob, Creator);
        var made = caps.Write(Creator, CapabilityPayloads.CreateCap("read", "write", "admin"));
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Alice, caps.Grant(Bob, "write"));
        caps.Write(Alice, caps.Grant(Bob, "read"));
        var id = caps.Replica.Replica.Id;
        Assert.Equal(Sorted($"{Alice.KeyId}=\"{Alice.PublicKey.ToBase64()}\"", $"{Bob.KeyId}=\"{Bob.PublicKey.ToBase64()}\""), caps.Replica.Keyed("identities"));
        Assert.Equal([$"admin=[[\"{id}\"],[\"admin\"]]", $"read=[[\"{made}\"],[\"admin\",\"write\"]]", $"write=[[\"{id}\"],[\"admin\"]]"], caps.Replica.Keyed("capabilities"));
        Assert.Equal([$"admin\0{Alice.KeyId}=true", $"read\0{Bob.KeyId}=true", $"write\0{Bob.KeyId}=true"], caps.Replica.Keyed("holders"));

        Assert.All(caps.Object.StateAt(caps.Replica.Log.FrontierVersion), each => Assert.Null(each.Find!("no such key"u8.ToArray())));

        caps.Write(Creator, caps.Delete("read"));
        Assert.Equal([$"admin\0{Alice.KeyId}=true", $"write\0{Bob.KeyId}=true"], caps.Replica.Keyed("holders"));
        Assert.Equal(2, caps.Replica.Items("capabilities").Length);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_snapshot_omits_a_grant_whose_author_was_concurrently_revoked(bool isOurs)
    {
        var caps = new CapabilityScript(TypeOf(isOurs), "s", Alice, Bob);
        var at = caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Alice, caps.Grant(Bob, "write", at), at);
        var before = ObjectState.Of(caps.Object, caps.Replica.Log.FrontierVersion);
        Assert.Equal(2, caps.Replica.Items("holders").Length);
        caps.Write(Creator, caps.Revoke(Alice, "admin", at), at);
        Assert.Empty(caps.Replica.Items("holders"));
        Assert.False(ObjectState.Of(caps.Object, caps.Replica.Log.FrontierVersion, before).TryGet("holders", out _));
    }

    // "a" + ":" + "b:key" is "a:b" + ":" + "key": the original has one index key for both.
    [Fact]
    public void An_incremental_snapshot_reflects_a_revoke_whose_TypeScript_index_key_collides_with_another_grant()
    {
        var caps = new CapabilityScript(CapabilityType.Original, "s", Bob);
        caps.Write(Creator, CapabilityPayloads.CreateCap("a:b", "admin"));
        caps.Write(Creator, CapabilityPayloads.CreateCap("a", "admin"));
        caps.Write(Creator, caps.Grant(Bob, "a:b"));
        var (then, before) = (caps.Replica.Log.FrontierVersion, ObjectState.Of(caps.Object, caps.Replica.Log.FrontierVersion));
        Assert.Single(caps.Replica.Items("holders"));
        caps.Write(Creator, caps.Revoke(Bob, "a").With("grantee", $"b:{Bob.KeyId}"));
        Assert.Empty(caps.Replica.Items("holders"));
        var now = caps.Replica.Log.FrontierVersion;
        Assert.Equal(ObjectState.Of(caps.Object, now).Head, ObjectState.Of(caps.Object, now, before).Head);
        Assert.Contains(("a:b", Bob.KeyId.ToString()), caps.Object.Delta(then, now).Revoked);
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    [Trait("Category", "Long")]
    public void A_snapshot_of_a_permissions_object_does_not_depend_on_the_order_in_which_entries_arrived(bool isOurs, bool hasSlots)
    {
        int holders = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var rules = hasSlots ? RuleSet.Newest : RuleSet.D3c0937;
            var history = new RandomCapabilities(random, TypeOf(isOurs), 40, rules);
            var (here, there) = (history.Twin.Replica, MemoryReplica.Of(history.Twin.Replica.PayloadOf(history.Twin.Replica.Replica.Id), TypeRegistry.BuiltIn.WithAssumedRules(rules)));
            ObjectState? before = null;
            foreach (int entry in OtherOrder(here.Log, random))
            {
                there.Log.Append(here.Log.HeaderOf(entry), here.Log.TagsOf(entry));
                if (random.Next(3) > 0) continue;
                var at = there.Log.FrontierVersion;
                before = ObjectState.Of(there.Replica.Object!, at, before);
                Assert.True(here.Log.TryVersion(there.Log.Frontier, out var same));
                Assert.True(ObjectState.Of(history.Object, same).Head == before.Head, $"seed {seed}");
                if (before.TryGet("holders", out var held)) holders += held.Size;
            }
        }
        Assert.True(holders > 600, $"only {holders} held");
    }

    // The entries but for the first, each after its predecessors, in some order.
    private static IEnumerable<int> OtherOrder(DagLog log, Random random)
    {
        var done = new HashSet<int> { 0 };
        var left = Enumerable.Range(1, log.Count - 1).ToList();
        while (left.Count > 0)
        {
            int[] ready = [.. left.Where(entry => log.PrevOf(entry).ToArray().All(done.Contains))];
            int next = ready[random.Next(ready.Length)];
            done.Add(next);
            left.Remove(next);
            yield return next;
        }
    }

    private static CapabilityType TypeOf(bool isOurs) => isOurs ? CapabilityType.Ours : CapabilityType.Original;

    private static string[] Sorted(params string[] items) => [.. items.Order(StringComparer.Ordinal)];
}
