using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Model.Hashing;

namespace Hhs.Bench;

/// <summary>Costs of attachments in nodes: one large file that is fetched, and very many that both sides have. Each node is a process, on disk.</summary>
internal static class AttachmentsScenario
{
    public static async Task RunAsync(TextWriter output, int mebibytes, int count)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-bench-attachments-").FullName;
        try
        {
            await LargeAsync(output, Path.Combine(folder, "large"), mebibytes);
            foreach (int many in (int[])[1, count]) await ManyAsync(output, Path.Combine(folder, $"{many}"), many);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>One node: it says its address, then does a step for each line of input, and says what that cost.</summary>
    public static async Task ServeAsync(string folder)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder, Listen = [new("ws://127.0.0.1:0")] });
        Console.WriteLine(Text($"{node.Address()} {Environment.CpuUsage.TotalTime.TotalSeconds}"));
        while (await Console.In.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is ["fetch", var peer, var id]) await FetchAsync(node, Address(peer), ContentHash.Parse(id));
            long heap = line == "heap" ? GC.GetTotalMemory(forceFullCollection: true) : 0;
            using var self = Process.GetCurrentProcess();
            Console.WriteLine(Text($"{self.TotalProcessorTime.TotalSeconds} {self.PeakWorkingSet64 / Mebibyte} {heap / Mebibyte}"));
        }
    }

    private static async Task LargeAsync(TextWriter output, string folder, int mebibytes)
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(mebibytes << 20);
        var before = Environment.CpuUsage.TotalTime;
        SHA256.HashData(bytes);
        double hashing = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        var warm = await FillAsync($"{folder}/ann", [bytes[..(1 << 20)]]);   // so that code is compiled before it is timed
        before = Environment.CpuUsage.TotalTime;
        var id = await FillAsync($"{folder}/ann", [bytes]);
        double adding = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        using Side ann = await Side.StartAsync($"{folder}/ann"), bob = await Side.StartAsync($"{folder}/bob");
        var first = (Bob: await bob.AskAsync($"fetch {ann.Address} {warm}"), Ann: await ann.AskAsync("cost"));
        var clock = Stopwatch.StartNew();
        var last = (Bob: await bob.AskAsync($"fetch {ann.Address} {id}"), Ann: await ann.AskAsync("cost"));
        double sending = last.Ann.Seconds - first.Ann.Seconds, fetching = last.Bob.Seconds - first.Bob.Seconds;
        output.WriteLine(Text($"{mebibytes} MiB, processor seconds: SHA-256 {hashing:F2}, adding {adding:F1}, sending {sending:F1}, fetching {fetching:F1}"));
        output.WriteLine(Text($"  both nodes: {(sending + fetching) / hashing:F0} times SHA-256 (aim: 20), in {clock.Elapsed.TotalSeconds:F1} s"));
        output.WriteLine(Text($"  peak of memory, MiB more: sender {last.Ann.Peak - first.Ann.Peak:F0}, ")
            + Text($"receiver {last.Bob.Peak - first.Bob.Peak:F0} (aim: 64)"));
    }

    // Bob fetches them, and both start again: then nothing is left to send.
    private static async Task ManyAsync(TextWriter output, string folder, int count)
    {
        var id = await FillAsync($"{folder}/ann", Enumerable.Range(0, count).Select(_ => RandomNumberGenerator.GetBytes(100)));
        for (int run = 0; run < 2; run++)
        {
            using Side ann = await Side.StartAsync($"{folder}/ann"), bob = await Side.StartAsync($"{folder}/bob");
            var direct = Address(ann.Address);
            using var line = new ByteRelay(direct.Endpoint.Port);
            var clock = Stopwatch.StartNew();
            await bob.AskAsync($"fetch {direct.KeyId}@ws://127.0.0.1:{line.Port} {id}");
            double seconds = clock.Elapsed.TotalSeconds;
            await Task.Delay(Quiet);
            output.WriteLine(run == 0
                ? Text($"{count:N0} attachments of 100 bytes: fetched in {seconds:F1} s")
                : Text($"  again: start {bob.StartSeconds:F2} processor s, heap {(await bob.AskAsync("heap")).Heap:F1} MiB, ")
                    + Text($"{line.Bytes:N0} bytes on the new connection"));
        }
    }

    private static async Task<ContentHash> FillAsync(string folder, IEnumerable<byte[]> files)
    {
        await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
        var album = await node.CreateLogAsync();
        await Parallel.ForEachAsync(files, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (bytes, cancel) =>
            await album.AppendAsync((await node.Attachments.AddAsync(new MemoryStream(bytes), "photo.jpg", cancel: cancel)).ToLiteral()));
        return album.Object.Id;
    }

    private static async Task FetchAsync(HhsNode node, PeerAddress from, ContentHash id)
    {
        node.AddPeer(from);
        await (await node.OpenAsync(id)).WhenSyncedAsync();
        var named = await node.Kept.ListAsync(id);
        Attachment? large = named is [var only] ? only.Attachment : null;
        using var wish = large is null ? null : node.Kept.RequestDownload(large);
        while ((await node.Kept.PendingAsync(id)).ToFetch > 0) await Task.Delay(200 + named.Count / 2);   // counting holds up the keeper
        if ((await node.Kept.ListAsync(id)).Any(kept => kept.StoredBytes < kept.Attachment.Size))
            throw new InvalidOperationException("an attachment is missing");
    }

    private static PeerAddress Address(string text) => PeerAddress.TryParse(text, out var address, out string why) ? address : throw new FormatException(why);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private sealed class Side(Process process, string[] first) : IDisposable
    {
        public string Address => first[0];

        public double StartSeconds => Number(first[1]);

        public static async Task<Side> StartAsync(string folder)
        {
            var start = OwnProcess.Of("Hhs.Bench", "attachments-node", folder);
            start.RedirectStandardInput = true;
            var process = Process.Start(start)!;
            return new(process, await WordsAsync(process));
        }

        public async Task<(double Seconds, double Peak, double Heap)> AskAsync(string step)
        {
            await process.StandardInput.WriteLineAsync(step);
            string[] words = await WordsAsync(process);
            return (Number(words[0]), Number(words[1]), Number(words[2]));
        }

        public void Dispose()
        {
            process.StandardInput.Close();
            process.WaitForExit();
            process.Dispose();
        }

        private static async Task<string[]> WordsAsync(Process process) =>
            (await process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the node has ended")).Split(' ');
    }

    private const double Mebibyte = 1 << 20;
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);
}
