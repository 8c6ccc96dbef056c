using System.Text;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Log;

namespace Hhs.Model.Tests.States;

public sealed class LogStateTests
{
    [Fact]
    public void A_log_snapshot_orders_its_records_by_history_depth_and_entry_hash()
    {
        var replica = MemoryReplica.Of(LogPayloads.Create("l"));
        var at = replica.Log.Frontier;
        var one = replica.Append(LogPayloads.Append("a"), at);
        var other = replica.Append(LogPayloads.Append("b"), at);
        var last = replica.Append(LogPayloads.Append("c"));
        string[] both = [$"{Key(1)}{one}=[\"\",\"a\"]", $"{Key(1)}{other}=[\"\",\"b\"]"];
        Assert.Equal([.. one < other ? both : both.Reverse(), $"{Key(2)}{last}=[\"\",\"c\"]"], replica.Keyed("records"));

        static string Key(byte generation) => Encoding.UTF8.GetString([0, 0, 0, 0, 0, 0, 0, generation]);
    }

    [Fact]
    public void A_log_snapshot_omits_the_records_of_a_revoked_author()
    {
        var writer = new RevokedWriter(LogPayloads.Create("l"), "append");
        writer.Write(LogPayloads.Append("mine"));
        Assert.Equal([$"[\"{RevokedWriter.BobId}\",\"mine\"]"], writer.Replica.Values("records"));
        writer.Revoke();
        Assert.Empty(writer.Replica.Values("records"));
    }
}
