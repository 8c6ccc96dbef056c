using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.GrowSet;

namespace Hhs.Model.Tests.States;

public sealed class GrowSetStateTests
{
    [Fact]
    public void A_snapshot_of_a_grow_only_set_lists_each_added_element_once()
    {
        var replica = MemoryReplica.Of(GrowSetPayloads.Create("s", "a"));
        var at = replica.Log.Frontier;
        replica.Append(GrowSetPayloads.Add("a", 1, "b"), at);
        replica.Append(GrowSetPayloads.Add("b", true), at);
        Assert.Equal(
            new SortedSet<string>([$"{ContentHash.Of("\"a\""u8)}=\"a\"", $"{ContentHash.Of("\"b\""u8)}=\"b\"", $"{ContentHash.Of("1"u8)}=1", $"{ContentHash.Of("true"u8)}=true"]),
            new SortedSet<string>(replica.Hashed("elements")));
    }

    [Fact]
    public void A_snapshot_omits_elements_that_only_a_revoked_author_added()
    {
        var writer = new RevokedWriter(GrowSetPayloads.Create("s", "a"), "add");
        writer.Write(GrowSetPayloads.Add("a", "b"));
        Assert.Equal(2, writer.Replica.Values("elements").Length);
        writer.Revoke();
        Assert.Equal(["\"a\""], writer.Replica.Values("elements"));
    }

    [Fact]
    public void Updating_a_snapshot_after_many_concurrent_adds_of_the_same_elements_allocates_little_memory()
    {
        var replica = MemoryReplica.Of(GrowSetPayloads.Create("s"));
        var (at, before) = (replica.Log.Frontier, ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion));
        for (int i = 0; i < 1_000; i++) replica.Append(GrowSetPayloads.Add("a", "b").With("nonce", $"{i}"), at);
        long start = GC.GetAllocatedBytesForCurrentThread();
        var state = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion, before);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - start, 0, 8 << 20);   // 2,000 times as much if each of them has it looked for
        Assert.True(state.TryGet("elements", out var elements) && elements.Size == 2);
    }
}
