using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Register;

namespace Hhs.Model.Tests.States;

public sealed class RegisterStateTests
{
    [Fact]
    public void A_register_snapshot_keeps_all_concurrent_writes_and_is_empty_after_a_clear()
    {
        var replica = MemoryReplica.Of(RegisterPayloads.Create("r"));
        Assert.Empty(replica.Keyed("value"));
        var at = replica.Log.Frontier;
        var one = replica.Append(RegisterPayloads.Set("a"), at);
        var other = replica.Append(RegisterPayloads.Set("b"), at);
        string[] both = [$"[\"{one}\",\"\",\"a\"]", $"[\"{other}\",\"\",\"b\"]"];
        Assert.Equal([$"=[{string.Join(',', one < other ? both : both.Reverse())}]"], replica.Keyed("value"));
        replica.Append(RegisterPayloads.Clear);
        Assert.Empty(replica.Keyed("value"));
    }

    [Fact]
    public void A_register_snapshot_omits_the_writes_of_a_revoked_author()
    {
        var writer = new RevokedWriter(RegisterPayloads.Create("r", 1), "set");
        var write = writer.Write(RegisterPayloads.Set(2)).Hash;
        Assert.Equal([$"=[[\"{write}\",\"{RevokedWriter.BobId}\",2]]"], writer.Replica.Keyed("value"));
        writer.Revoke();
        Assert.Equal([$"=[[\"{writer.Replica.Replica.Id}\",\"\",1]]"], writer.Replica.Keyed("value"));
    }
}
