using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Bench.Peers;
using Hhs.Model.Hashing;

namespace Hhs.Bench.Parts;

/// <summary>Whoever has all objects: a process of its own, which writes when it is told to, and tells what that took.</summary>
internal sealed class PartsNode : IDisposable
{
    private readonly Process _process;

    private PartsNode(Process process, PeerAddress address) => (_process, Address) = (process, address);

    public PeerAddress Address { get; }

    public static async Task<PartsNode> StartAsync(string folder)
    {
        var start = OwnProcess.Of("Hhs.Bench", "parts-node", folder);
        start.RedirectStandardInput = true;
        var process = Process.Start(start)!;
        return new(process, PeerAddress.Parse((await process.StandardOutput.ReadLineAsync())!));
    }

    /// <summary>Has it open an object, as one is that peers take part in.</summary>
    public Task OpenAsync(ContentHash id) => AskAsync($"open {id}");

    /// <summary>Has it write fields of a record; the microseconds of its processor time for each, until all have been told to peers.</summary>
    /// <param name="id">The record.</param>
    /// <param name="keys">How many fields that has.</param>
    /// <param name="count">How many are written, each by an entry.</param>
    /// <param name="isInside">Whether they are in the part that is taken, or all elsewhere.</param>
    /// <param name="round">Stands in the values.</param>
    public Task<double> WriteAsync(ContentHash id, int keys, int count, bool isInside, int round) => AskAsync($"write {id} {keys} {count} {isInside} {round}");

    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.WaitForExit();
        _process.Dispose();
    }

    /// <summary>The process itself, until its standard input ends.</summary>
    public static async Task ServeAsync(string folder)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder, Listen = [new("ws://127.0.0.1:0")] });
        Console.WriteLine(node.Address());
        while (await Console.In.ReadLineAsync() is { } line)
        {
            string[] words = line.Split(' ');
            var handle = await node.OpenAsync(ContentHash.Parse(words[1]));
            int Number(int word) => int.Parse(words[word], CultureInfo.InvariantCulture);
            double used = words[0] == "write" ? await WriteAsync(handle, Number(2), Number(3), bool.Parse(words[4]), Number(5)) : 0;
            Console.WriteLine(used.ToString(CultureInfo.InvariantCulture));
        }
    }

    private async Task<double> AskAsync(string question)
    {
        await _process.StandardInput.WriteLineAsync(question);
        return double.Parse(
            await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the node has ended"), CultureInfo.InvariantCulture);
    }

    private static async Task<double> WriteAsync(ObjectHandle record, int keys, int count, bool isInside, int round)
    {
        var chosen = Enumerable.Range(0, keys).Where(i => PartsData.IsInPart(i) == isInside).Take(count);
        var before = Environment.CpuUsage.TotalTime;
        foreach (int[] some in chosen.Chunk(AtOnce))
            await record.ApplyAllAsync([.. some.Select(i => new RecordMessages.Set([(PartsData.Key(i), PartsData.Changed(i, round))]))]);
        await Task.Delay(QuietMs);   // peers are told of the last ones
        return (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / count;
    }

    private const int AtOnce = 256;
    private const int QuietMs = 500;
}
