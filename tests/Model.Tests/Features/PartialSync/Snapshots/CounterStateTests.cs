using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types.Counter;

namespace Hhs.Model.Tests.States;

public sealed class CounterStateTests
{
    [Fact]
    public void The_total_is_there_from_the_beginning()
    {
        var replica = MemoryReplica.Of(CounterPayloads.Create("c"));
        Assert.Equal(["=\"0\""], replica.Keyed("sums"));
        var at = replica.Log.Frontier;
        replica.Append(CounterPayloads.Add(long.MaxValue), at);
        replica.Append(CounterPayloads.Add(long.MaxValue - 1), at);
        Assert.Equal(["=\"18446744073709551613\""], replica.Keyed("sums"));
    }

    [Fact]
    public void Authors_have_their_sums_unless_these_are_0_and_what_a_revoked_one_added_is_void()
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
