using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Cluster.Tests.Journal;

/// <summary>Nodes whose store is in Akka.Persistence, as their configuration says.</summary>
public sealed class AkkaNodesTests : IDisposable
{
    private readonly AkkaSqlite _sqlite = new();

    public void Dispose() => _sqlite.Dispose();

    private HhsSettings Settings => HhsSettings.FromConfig(ConfigurationFactory.ParseString("hhs.journal.provider = akka-persistence").WithFallback(_sqlite.Settings.Config));

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_single_node_that_is_stopped_while_writing_keeps_every_acknowledged_write()
    {
        Model.Hashing.ContentHash id;
        var acknowledged = new List<string>();
        await using (var node = await HhsNode.StartAsync(Settings))
        {
            var set = await node.Objects.CreateTypeScriptSetAsync(new() { Seed = "set" });
            id = set.Id;
            // Stopped in the middle of writing: what was answered is there, what was not may be.
            var stopping = new TaskCompletionSource().Task;
            for (int i = 0; !stopping.IsCompleted; i++)   // no fixed number: a quick disk can take it all before the stop begins
            {
                if (i == 20) stopping = node.DisposeAsync().AsTask();
                try
                {
                    var adding = set.AddAsync($"element {i}");
                    if (await Task.WhenAny(adding, stopping) == stopping) break;   // and nobody will answer
                    await adding;
                    acknowledged.Add($"element {i}");
                }
                catch (Exception e) when (e is HhsException or ObjectDisposedException)
                {
                    break;
                }
            }
            await stopping;
        }
        Assert.InRange(acknowledged.Count, 20, int.MaxValue);
        await using var again = await HhsNode.StartAsync(Settings);
        var opened = await again.OpenAsync<SetHandle>(id);
        foreach (string element in acknowledged) Assert.True(await opened.ContainsAsync(element), element);
    }

    [Fact]
    public void A_SQLite_file_is_refused_as_the_store_of_a_cluster()
    {
        var settings = Settings with { Identity = SecretKey.Generate(SystemRandom.Instance) };
        Assert.Contains("by only one process", Assert.Throws<ConfigurationException>(() => ClusterNode.Join(settings)).Message, StringComparison.Ordinal);
    }

    private sealed class Asker : ReceiveActor
    {
        public Asker(IJournal journal) => Receive<int>(i => Sender.Tell(journal.Contains(ObjectId(i), Entry("first").Entry) && journal.Names(ObjectId(i)).Length == 1));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task Store_calls_complete_even_if_their_callers_block_all_threads_of_the_dispatcher()
    {
        using var journal = _sqlite.Open();
        journal.Append([.. Enumerable.Range(0, 50).Select(i => new ObjectBatch(ObjectId(i), [Entry("first")]))]);
        using var system = ActorSystem.Create("callers", AkkaPersistenceSettings.Dispatcher);
        var answers = Enumerable.Range(0, 200).Select(i => system.ActorOf(Props.Create(() => new Asker(journal))).Ask<bool>(i % 50, Eventually.Patience));
        Assert.All(await Task.WhenAll(answers), Assert.True);
    }
}
