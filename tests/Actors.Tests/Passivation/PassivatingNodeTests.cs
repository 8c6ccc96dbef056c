using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests.Passivation;

/// <summary>Whole nodes whose objects fall asleep between one use and the next.</summary>
[Trait("Category", "Long")]
public sealed class PassivatingNodeTests
{
    private static readonly Uri Loopback = new("ws://127.0.0.1:0");

    [Fact(Timeout = Hang.Test)]
    public async Task Nodes_with_more_objects_than_may_be_loaded_at_once_converge_on_all_of_them()
    {
        string root = Directory.CreateTempSubdirectory("hhs-sleeping-").FullName;
        try
        {
            var ids = new List<ContentHash>();
            await using (var first = await HhsNode.StartAsync(new() { DataDirectory = Path.Combine(root, "a") }))
            {
                for (int i = 0; i < 300; i++) ids.Add((await first.Objects.CreateTypeScriptSetAsync(new() { Seed = $"set {i}" })).Id);
            }
            Directory.CreateDirectory(Path.Combine(root, "b"));
            File.Copy(Path.Combine(root, "a", NodeActor.StoreName), Path.Combine(root, "b", NodeActor.StoreName));
            var settings = new ObjectSettings { ActiveMax = 100, WakesPerPeerMax = 16 };
            await using (var bob = await HhsNode.StartAsync(new() { DataDirectory = Path.Combine(root, "b"), Objects = settings }))
            {
                for (int i = 0; i < 300; i += 3) await (await bob.OpenAsync<SetHandle>(ids[i])).AddAsync("of bob");
            }
            await using var alice = await HhsNode.StartAsync(new() { DataDirectory = Path.Combine(root, "a"), Listen = [Loopback], Objects = settings });
            for (int i = 0; i < 300; i += 5) await (await alice.OpenAsync<SetHandle>(ids[i])).AddAsync("of alice");
            await using var again = await HhsNode.StartAsync(new() { DataDirectory = Path.Combine(root, "b"), Peers = [alice.Address()], Objects = settings });

            await Eventually.Holds(() => Frontiers(alice).SequenceEqual(Frontiers(again)), "all objects are in step");
            Assert.Equal(300 + 100 + 60, alice.Journal.Objects.Sum(o => o.EntryCount));
            Assert.True(await (await again.OpenAsync<SetHandle>(ids[15])).ContainsAsync("of alice"));
            Assert.True(await (await alice.OpenAsync<SetHandle>(ids[15])).ContainsAsync("of bob"));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_that_race_with_the_unloading_of_idle_objects_are_all_answered_and_stored()
    {
        await using var node = await HhsNode.StartAsync(new() { Objects = new() { PassivateAfter = TimeSpan.FromMilliseconds(1), ActiveMax = 2 } });
        var sets = new List<SetHandle>();
        for (int i = 0; i < 8; i++) sets.Add(await node.Objects.CreateTypeScriptSetAsync(new() { Seed = $"{i}" }));
        var random = new Random(7);
        for (int round = 0; round < 200; round++)
        {
            var writes = sets.Where(_ => random.Next(3) == 0).Select(s => s.AddAsync($"round {round}")).ToList();
            await Task.WhenAll(writes);
            for (int moment = random.Next(4000); moment > 0; moment--) await Task.Yield();   // any moment of falling asleep
            if (round % 20 == 0) await Asleep(node, sets[round / 20 % sets.Count].Id);
        }
        foreach (var set in sets) Assert.Equal((await set.Object.StatusAsync()).Entries, node.Journal.Objects.Single(o => o.ObjectId == set.Id).EntryCount);
    }

    private static IEnumerable<(ContentHash, Position?)> Frontiers(HhsNode node) => node.Journal.Objects.OrderBy(o => o.ObjectId).Select(o => (o.ObjectId, o.Frontier));

    internal static Task InStep(HhsNode one, HhsNode other, ContentHash id, int entries) => Eventually.Holds(
        () => one.Journal.Objects.Single(o => o.ObjectId == id).EntryCount == entries && other.Journal.Objects.Single(o => o.ObjectId == id).EntryCount == entries,
        $"both have {entries} entries");

    internal static Task Asleep(HhsNode node, ContentHash id) => Eventually.Holds(
        async () => await ActorLookup.FindAsync(node.System, $"/user/hhs/objects/{id.ToString().Replace('/', '_').Replace('+', '-')}") is null,
        "the object sleeps");
}
