using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Model.Json;

namespace Hhs.Bench.Peers;

/// <summary>The processor time of a server while a hundred people move their cursors in one text: <c>hhs relay</c> beside y-websocket's.</summary>
/// <remarks>All clients are the libraries' own. Each moves twice a second, which is as often as ours tell a crowd of this size.</remarks>
internal static class CrowdRow
{
    public static async Task<IEnumerable<Comparison>> RunAsync(Bench bench)
    {
        var ours = await OursAsync(bench);
        var theirs = bench.Others ? await TheirsAsync(bench) : new();
        return [new($"the server's processor for {People} moving cursors, us a move", "1 x", ours, ("yjs", theirs))];
    }

    private static async Task<Figures> OursAsync(Bench bench)
    {
        using var relay = await OwnRelay.StartAsync(bench.NewFolder(), $"hhs.sync.peers-max = {People}");
        var nodes = new List<HhsNode>();
        using var ending = new CancellationTokenSource();
        try
        {
            for (int i = 0; i < People; i++) nodes.Add(await HhsNode.StartAsync(new() { Peers = [relay.Address], Name = $"Person {i}" }));
            var first = await nodes[0].Objects.CreateAsync<TextHandle>();
            var letters = await first.InsertAsync(0, new string('x', 1000));
            await first.Object.WhenSyncedAsync();
            var texts = await Task.WhenAll(nodes.Select(node => node.FollowAsync<TextHandle>(first.Id)));
            await Task.WhenAll(texts.Select(text => text.WhenHereAsync()));
            var seen = new IReadOnlyList<PresentPerson>[People];
            Array.Fill(seen, []);
            for (int i = 0; i < People; i++) _ = WatchAsync(i);
            return await MeasureAsync(relay.Process, MoveAsync);

            async Task WatchAsync(int person)
            {
                await foreach (var people in texts[person].Object.Presence.ChangesAsync(ending.Token)) Volatile.Write(ref seen[person], people);
            }

            async Task MoveAsync(int from)
            {
                var clock = Stopwatch.StartNew();
                for (int turn = 0; turn < Moves * People; turn++)
                {
                    await Task.Delay(Math.Max(0, (turn * EveryMs / People) - (int)clock.ElapsedMilliseconds));
                    await texts[turn % People].Object.Presence.SetAsync(Literal.Map.Of(("cursor", Cursor(from + (turn / People)))));
                }
                var last = Cursor(from + Moves - 1);
                while (!seen.All(people => people.Count(person => last.Equals(person.Value["cursor"])) == People))
                {
                    if (clock.Elapsed > Patience) throw new TimeoutException("somebody does not see everybody's last cursor");
                    await Task.Delay(20);
                }
            }

            // As the editors say it: anchor and head.
            Literal.Array Cursor(long index) => new(new Literal.Array($"{letters}", index, "R"), new Literal.Array($"{letters}", index, "R"));
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static async Task<Figures> TheirsAsync(Bench bench)
    {
        using Library server = new("yjs"), clients = new("yjs");
        var served = await server.AskAsync("serve", ("count", 0), ("folder", bench.NewFolder()));
        await clients.AskAsync("gather", ("port", served["port"]), ("count", People));
        return await MeasureAsync(server.Process, from => clients.AskAsync("move", ("from", from), ("moves", Moves), ("every", EveryMs)));
    }

    // A round ends when everybody sees everybody's last cursor.
    private static async Task<Figures> MeasureAsync(Process server, Func<int, Task> move)
    {
        var used = new Figures();
        for (int round = 0; round < WarmUps + Rounds; round++)
        {
            var before = server.TotalProcessorTime;
            await move(round * Moves);
            if (round >= WarmUps) used.Add((server.TotalProcessorTime - before).TotalMicroseconds / (Moves * People));
        }
        return used;
    }

    private const int People = 100;
    private const int EveryMs = 500;
    private const int Moves = 6;
    private const int WarmUps = 3;
    private const int Rounds = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
}
