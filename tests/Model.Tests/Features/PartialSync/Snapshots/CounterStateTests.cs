using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types.Counter;

namespace Hhs.Model.Tests.States;

public sealed class CounterStateTests
{
    [Fact]
    public void A_counter_snapshot_has_a_total_from_creation_on_and_the_total_can_exceed_64_bits()
    {
        var replica = MemoryReplica.Of(CounterPayloads.Create("c"));
        Assert.Equal(["=\"0\""], replica.Keyed("sums"));
        var at = replica.Log.Frontier;
        replica.Append(CounterPayloads.Add(long.MaxValue), at);
        replica.Append(CounterPayloads.Add(long.MaxValue - 1), at);
        Assert.Equal(["=\"18446744073709551613\""], replica.Keyed("sums"));
    }

    [Fact]
    public void A_counter_snapshot_lists_nonzero_sums_by_author_and_omits_additions_of_a_revoked_author()
    {
        var writer = new RevokedWriter(CounterPayloads.Create("c", 10), "add");
        writer.Write(CounterPayloads.Add(5));
        writer.Write(CounterPayloads.Add(3), CapabilityScript.Creator);
        writer.Write(CounterPayloads.Add(-3), CapabilityScript.Creator);
        Assert.Equal(["=\"15\"", $"{RevokedWriter.BobId}=\"5\""], writer.Replica.Keyed("sums"));
        writer.Revoke();
        Assert.Equal(["=\"10\""], writer.Replica.Keyed("sums"));
    }
}
