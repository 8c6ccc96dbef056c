using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Node.Tests;

/// <summary>Processes with a small heap load, send, receive and read valid entries whose vector clocks together exceed that heap.</summary>
[Trait("Category", "Long")]
public sealed class MergeMemoryTests
{
    private const long HeapBytes = 256 << 20;
    private const int GroupSize = 1024, HeadsMax = 512;
    private static readonly string Patience = $"{Hang.Wait.TotalSeconds}";

    // The clocks of these 11,175 merges do not fit into the heap.
    [Fact(Timeout = Hang.Test)]
    public Task A_peer_a_relay_and_a_node_survive_costly_merges_and_a_restart() => SyncOneMapAsync(branches: 16_000, groups: 150);

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public Task A_peer_a_relay_and_a_node_survive_ten_times_as_many_branches_and_merges() =>
        SyncOneMapAsync(branches: Edition.Of(160_000, small: 16_000), groups: Edition.Of(317, small: 150));

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task A_node_and_a_relay_survive_costly_merges_in_many_objects_and_a_restart()
    {
        using DataFolder node = new(), relay = new();
        for (int i = 0; i < 30; i++) Assert.Equal(0, (await node.HhsAsync("create", "record", $"r{i}", "--seed", $"r{i}")).Code);
        AddMerges(node.Store, branches: 2_000, groups: 50, groupSize: 100);
        for (int start = 0; start < 2; start++)
        {
            await using var relaying = StartRelay(relay);
            await RunAsync(node, "sync", "--peer", await AddressOfAsync(relaying), "--timeout", Patience);
        }
        using SqliteJournal sent = SqliteJournal.Open(node.Store), received = SqliteJournal.Open(relay.Store);
        Assert.All(sent.Objects, stored => Assert.Equal(stored.EntryCount, received.ReadIndex(stored.ObjectId).Count()));
    }

    private static async Task SyncOneMapAsync(int branches, int groups)
    {
        using DataFolder sender = new(), receiver = new(), relay = new(), node = new();
        await AskPeerAsync(sender, [], "fill first 1");
        using (var store = SqliteJournal.Open(Path.Join(sender.Path, "device.db"))) UnsharedObjects.Share(store, UnsharedObjects.In(store).Single());
        // The copy has the same identity, and so the same map.
        foreach (string file in Directory.GetFiles(sender.Path)) File.Copy(file, Path.Join(receiver.Path, Path.GetFileName(file)));
        var (id, items) = Assert.Single(AddMerges(Path.Join(sender.Path, "device.db"), branches, groups, GroupSize));

        await using (var relaying = StartRelay(relay))
            Assert.Equal(["True"], await AskPeerAsync(sender, [await AddressOfAsync(relaying)], $"sync {Patience}"));

        await using (var relaying = StartRelay(relay))
        {
            string address = await AddressOfAsync(relaying);
            Assert.Equal(["True", $"{items}"], await AskPeerAsync(receiver, [address], $"sync {Patience}", "count"));
            await RunAsync(node, "join", $"{id}", "--name", "map", "--peer", address, "--until-synced", "--timeout", Patience);
            // A new process of the node loads the stored log, to take a further write.
            Assert.Equal("True", (await AskPeerAsync(receiver, [address], "fill later 1", $"sync {Patience}"))[^1]);
            items++;
            await RunAsync(node, "sync", "--peer", address, "--timeout", Patience);
            using var stored = SqliteJournal.Open(node.Store);
            Assert.Equal(items + 1, stored.ReadIndex(id).Count());
        }

        Assert.Equal($"{items + 1}", (await AskPeerAsync(receiver, [], "fill last 1", "count"))[^1]);
        // The command holds all rows at once, and those of the largest edition exceed the heap.
        if (items < 100_000) Assert.Contains($"k{items - 2} ", await RunAsync(node, "show", "map"), StringComparison.Ordinal);
    }

    // Gives each record in a store many branches, merges random groups of them, and merges each pair of groups. No two merges can share their clocks.
    // Further entries keep the heads few, because a sync is slow, and is not confirmed, while they do not fit into one message.
    private static List<(ContentHash Id, int Items)> AddMerges(string store, int branches, int groups, int groupSize)
    {
        using var journal = SqliteJournal.Open(store);
        var replicas = journal.Objects.Select(stored => ReplicaStorage.Load(stored.ObjectId, journal, new(stored.ObjectId, journal, 0), TypeRegistry.BuiltIn));
        var records = new List<(ContentHash, int)>();
        foreach (var record in replicas.Where(replica => replica.Object is ReplicatedRecord).ToList())
        {
            var (entries, heads, random, start) = (new List<JournalEntry>(), new List<ContentHash>(), new Random(1), record.Log.Frontier);
            ContentHash[] tips = [.. Enumerable.Range(0, branches).Select(_ => Add(start))];
            var merged = new List<ContentHash>();
            for (int i = 0; i < groups; i++) merged.Add(Add(Position.Of(random.GetItems(tips, groupSize))));
            for (int i = 0; i < groups; i++) merged[..i].ForEach(other => Add(Position.Of([other, merged[i]])));
            foreach (var batch in entries.Chunk(4096)) journal.Append([new(record.Id, batch)]);
            records.Add((record.Id, entries.Count + 1));

            ContentHash Add(Position predecessors)
            {
                if (heads.Count == HeadsMax) heads = [Write(Position.Of([.. heads]))];
                heads.RemoveAll(predecessors.Contains);
                heads.Add(Write(predecessors));
                return heads[^1];
            }

            ContentHash Write(Position predecessors)
            {
                var payload = RecordPayloads.Set(($"k{entries.Count + 1}/", Literal.Map.Of(("Text", "x"))));
                var entry = Entry.Make(payload, predecessors);
                entries.Add(new(entry.Header, JsonText.Write(payload), TagCode.Encode([.. record.Object!.Describe(payload, entry.Hash)])));
                return entry.Hash;
            }
        }
        return records;
    }

    private static HhsProcess StartRelay(DataFolder data) =>
        HhsProcess.StartWithHeapLimit("hhs", HeapBytes, "relay", "--listen", "ws://127.0.0.1:0", "--json", "--data", data.Path);

    private static async Task<string> AddressOfAsync(HhsProcess relay) =>
        JsonDocument.Parse(await relay.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;

    private static async Task<string> RunAsync(DataFolder data, params string[] arguments)
    {
        await using var hhs = HhsProcess.StartWithHeapLimit("hhs", HeapBytes, [.. arguments, "--data", data.Path]);
        return await OutputOfAsync(hhs);
    }

    private static async Task<string[]> AskPeerAsync(DataFolder data, string[] relays, params string[] commands)
    {
        await using var app = HhsProcess.StartWithHeapLimit("Hhs.DeviceProgram", HeapBytes, [data.Path, .. relays]);
        foreach (string command in commands) await app.Input.WriteLineAsync(command);
        return (await OutputOfAsync(app)).Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
    }

    private static async Task<string> OutputOfAsync(HhsProcess process)
    {
        process.Input.Close();
        string output = await process.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.True(await process.EndAsync() == 0, process.Errors);
        Assert.DoesNotContain(nameof(OutOfMemoryException), process.Errors, StringComparison.Ordinal);
        return output;
    }
}
