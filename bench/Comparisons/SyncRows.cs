using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sqlite;

namespace Hhs.Bench.Peers;

/// <summary>Somebody who has nothing fetches many small operations from somebody who has them all; both keep them on disk.</summary>
/// <remarks>An operation adds an element to a set; in the other libraries it sets a key of a map, or appends a block.</remarks>
internal static class SyncRows
{
    public static async Task<IEnumerable<Comparison>> WireAsync(Bench bench)
    {
        var (ours, theirs) = await RoundsAsync(bench, 10_000, 1, counted: true, Names);
        return [new("a small operation on the wire, unsigned, bytes", "60", ours, theirs)];
    }

    public static async Task<IEnumerable<Comparison>> SyncAsync(Bench bench)
    {
        var (ours, theirs) = await RoundsAsync(bench, 50_000, 3, counted: false, Names);
        var (many, theirMany) = await RoundsAsync(bench, 200_000, 2, counted: false, "yjs");
        return [new("sync of 50,000, s", "1.5 x", ours, theirs), new("sync of 200,000, s", "1.5 x", many, theirMany)];
    }

    private static async Task<(Figures Ours, (string, Figures)[] Theirs)> RoundsAsync(Bench bench, int count, int rounds, bool counted, params string[] names)
    {
        string data = bench.NewFolder();
        var history = Histories.Set(count, 1, Bench.Element);
        using (var journal = SqliteJournal.Open(Path.Combine(data, "store.db"))) Histories.Store(history, journal);
        var id = history[0].Hash;
        history = null;

        // Who serves is a process of its own, as with the others.
        var start = OwnProcess.Of("Hhs.Bench", "signed-node", data, id.ToString());
        start.RedirectStandardInput = true;
        using var server = Process.Start(start)!;
        var address = PeerAddress.Parse((await server.StandardOutput.ReadLineAsync())!);
        var ours = new Figures();
        var theirs = names.Select(n => (n, new Figures())).ToArray();
        var servers = bench.Start(names);
        var clients = bench.Start(names);
        try
        {
            var served = new List<JsonNode>();
            foreach (var (_, library) in servers) served.Add(await library.AskAsync("serve", ("count", count), ("folder", bench.NewFolder())));
            for (int round = counted ? 1 : 0; round <= rounds; round++)   // in round 0, code is compiled
            {
                using (var relay = counted ? new ByteRelay(address.Endpoint.Port) : null)
                {
                    double seconds = await FetchAsync(
                        bench.NewFolder(), relay is null ? address : address with { Endpoint = new($"ws://127.0.0.1:{relay.Port}") }, id, count);
                    if (round > 0) ours.Add(relay is null ? seconds : (double)relay.Bytes / count);
                }
                for (int i = 0; i < clients.Count; i++)
                {
                    int port = served[i]["port"]!.GetValue<int>();
                    using var relay = counted ? new ByteRelay(port) : null;
                    var answer = await clients[i].Library.AskAsync("sync",
                        ("port", relay?.Port ?? port), ("name", served[i]["name"]), ("count", count), ("folder", bench.NewFolder()));
                    if (answer["count"]!.GetValue<int>() != count) throw new InvalidOperationException($"{names[i]} has {answer["count"]} of {count}");
                    if (round > 0) theirs[i].Item2.Add(relay is null ? answer["ms"]!.GetValue<double>() / 1000 : (double)relay.Bytes / count);
                }
            }
        }
        finally
        {
            foreach (var (_, library) in servers.Concat(clients)) library.Dispose();
            server.StandardInput.Close();
            await server.WaitForExitAsync();
        }
        return (ours, theirs);
    }

    private static async Task<double> FetchAsync(string data, PeerAddress from, ContentHash id, int count)
    {
        await using var client = await HhsNode.StartAsync(new() { DataDirectory = data, Peers = [from] });
        long began = Stopwatch.GetTimestamp();
        var copy = await client.OpenAsync<SetHandle>(id);
        while ((await copy.Object.StatusAsync()).Entries <= count) await Task.Delay(5);
        double taken = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return await copy.ContainsAsync(Bench.Element(count - 1)) ? taken : throw new InvalidOperationException("the copy lacks the last element");
    }

    private static readonly string[] Names = ["yjs", "automerge", "hypercore"];
}
