using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Bench.Peers;

/// <summary>A node as somebody starts it: in a process that has done nothing before, and ends when its standard input does.</summary>
internal static class ColdNode
{
    /// <summary>Fetches a set; tells the seconds that it took.</summary>
    public static async Task FetchAsync(TextWriter output, string data, string from, string id, int count)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = data, Peers = [PeerAddress.Parse(from)] });
        long began = Stopwatch.GetTimestamp();
        var copy = await node.OpenAsync<SetHandle>(ContentHash.Parse(id));
        while ((await copy.Object.StatusAsync()).Entries <= count) await Task.Delay(5);
        double taken = Stopwatch.GetElapsedTime(began).TotalSeconds;
        if (!await copy.ContainsAsync(Bench.Element(count - 1))) throw new InvalidOperationException("the copy lacks the last element");
        await EndAsync(output, taken);
    }

    /// <summary>Makes a set, tells where, and then the milliseconds after which it heard of each change.</summary>
    public static async Task HearAsync(TextWriter output, string data, int count)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = data, Listen = [new("ws://127.0.0.1:0")] });
        var set = await node.Objects.CreateAsync<SetHandle>();
        await using var changes = set.ChangesAsync().GetAsyncEnumerator();
        await output.WriteLineAsync($"{node.Address()} {set.Id}");
        var delays = new List<double>();
        while (delays.Count < count && await changes.MoveNextAsync())
        {
            long now = Stopwatch.GetTimestamp();
            foreach (var added in changes.Current.Added)
                delays.Add(Stopwatch.GetElapsedTime(long.Parse(((Literal.String)added).Value, CultureInfo.InvariantCulture), now).TotalMilliseconds);
        }
        delays.Sort();
        await EndAsync(output, delays[count / 2], delays[count * 99 / 100]);
    }

    /// <summary>Adds elements to somebody's set, one at a time; each says when it was made.</summary>
    public static async Task WriteAsync(TextWriter output, string data, string to, string id, int count)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = data, Peers = [PeerAddress.Parse(to)] });
        var set = await node.OpenAsync<SetHandle>(ContentHash.Parse(id));
        for (int i = 0; i < count; i++)
        {
            await set.AddAsync(Stopwatch.GetTimestamp().ToString(CultureInfo.InvariantCulture));
            await Task.Delay(5);
        }
        await EndAsync(output);
    }

    private static async Task EndAsync(TextWriter output, params double[] figures)
    {
        double used = Environment.CpuUsage.TotalTime.TotalSeconds;
        await output.WriteLineAsync(string.Join(' ', figures.Append(used).Select(figure => figure.ToString("F4", CultureInfo.InvariantCulture))));
        await Console.In.ReadLineAsync();   // the other side may still want something
    }
}
