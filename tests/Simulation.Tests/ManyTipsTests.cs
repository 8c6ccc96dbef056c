using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests;

/// <summary>An object in which thirty thousand have written side by side: more than a run of the hostile world can afford.</summary>
public class ManyTipsTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void Adding_an_entry_to_a_log_with_30000_heads_is_faster_than_sorting_all_heads()
    {
        var replica = MemoryReplica.Of(LogPayloads.Create("wide"));
        var log = replica.Log;
        for (int i = 0; i < 30_300; i++) log.Append(new Header(ContentHash.Of(BitConverter.GetBytes(i)), [log.HashOf(0)]), []);
        var durable = new DurablePrefix(replica.Replica, null!);
        durable.AdvanceTo(30_000);
        ContentHash[] names = [.. Enumerable.Range(1, 30_000).Select(log.HashOf)];
        Assert.InRange(Enumerable.Range(0, 10).Min(_ => TimeOf(() => durable.AdvanceTo(durable.Count + 1)) / TimeOf(() => Position.Of(names))), 0, 0.3);

        static TimeSpan TimeOf(Action action)
        {
            var time = ThreadTime.Start();
            for (int i = 0; i < 20; i++) action();
            return time.Elapsed;
        }
    }
}
