using FsCheck;
using FsCheck.Fluent;

namespace Hhs.Cluster.Tests;

/// <summary>What is the same for several crosses once, and nobody's messages change places.</summary>
public sealed class BundlesTests
{
    [Fact]
    public void The_same_message_for_many_peer_connections_is_bundled_into_one_message_between_cluster_nodes()
    {
        var bundles = new MessageBundles();
        for (int route = 1; route <= 300; route++) bundles.Add(new(route, Number: 1, Channel: 1), new byte[] { 1, 2, 3 });
        var one = Assert.Single(bundles.All);
        Assert.Equal(Enumerable.Range(1, 300).Select(r => (long)r), one.To.Select(t => t.Route));
    }

    [Fact]
    public void Bundling_keeps_the_messages_of_each_session_in_order() =>
        Check.QuickThrowOnFailure(Prop.ForAll(ArbMap.Default.ArbFor<(byte Route, byte Message)[]>(), said =>
        {
            var bundles = new MessageBundles();
            var expected = new Dictionary<long, List<(long Number, byte Message)>>();
            foreach (var (r, m) in said)
            {
                var (route, message) = (r % 4, (byte)(m % 3));   // few, so that they meet
                if (!expected.TryGetValue(route, out var own)) expected.Add(route, own = []);
                own.Add((own.Count + 1, message));
                bundles.Add(new(route, own.Count, 0), new[] { message });
            }
            var told = expected.ToDictionary(e => e.Key, _ => new List<(long, byte)>());
            foreach (var bundle in bundles.All) foreach (var to in bundle.To) told[to.Route].Add((to.Number, bundle.Message.Span[0]));
            return expected.All(e => e.Value.SequenceEqual(told[e.Key]));
        }));

    [Fact]
    public void Long_messages_with_the_same_ending_get_different_hash_codes()
    {
        var messages = Enumerable.Range(0, 1_000).Select(i => new ReadOnlyMemory<byte>([.. BitConverter.GetBytes(i), .. new byte[1_000]]));
        Assert.True(messages.Select(MessageBundles.SameBytes.Instance.GetHashCode).Distinct().Count() > 990);
    }
}
