using System.Diagnostics;
using System.Globalization;
using Hhs.Actors;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Node;

namespace Hhs.Bench.Soak;

/// <summary>
/// A day's work in minutes on one running node: commands over its control socket, each for another object, and peers that come, sync something and go.
/// </summary>
/// <remarks>
/// What grows with uptime shows in the last tenths: it fails if they cost much more processor time or memory than early ones. Code is still being
/// compiled in the first, which does not count. The objects are in the store from the start, so what memory they take is taken from the start, too.
/// </remarks>
internal static class SoakScenario
{
    public static async Task<int> RunAsync(TextWriter output, int commands, int sessions, int objects)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(objects, commands);   // Each command needs an untouched object.
        string folder = Directory.CreateTempSubdirectory("hhs-soak-").FullName;   // short: a socket's path is
        SmallSets.Build(Path.Combine(folder, NodeActor.StoreName), objects);
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet") start.ArgumentList.Add(typeof(SoakScenario).Assembly.Location);
        foreach (string argument in (string[])["soak-node", folder]) start.ArgumentList.Add(argument);
        using var node = Process.Start(start)!;
        try
        {
            string[] address = (await node.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the node did not start")).Split(' ');
            var (uri, key) = (new Uri(address[1]), new KeyId(ContentHash.Parse(address[0])));
            output.WriteLine($"{commands} commands, {sessions} sessions, {objects} objects; by tenths");
            output.WriteLine("     s  us/command  us/session  heap MiB  resident MiB  threads  files  actors");
            var tenths = new List<Tenth>();
            for (int i = 0; i < Tenths; i++)
            {
                var clock = Stopwatch.StartNew();
                double before = await ProcessorAsync(node);
                await CommandAsync(folder, i * commands / Tenths, (i + 1) * commands / Tenths, objects);
                double between = await ProcessorAsync(node);
                await MeetAsync(uri, key, i * sessions / Tenths, (i + 1) * sessions / Tenths, objects);
                double after = await ProcessorAsync(node);
                double seconds = clock.Elapsed.TotalSeconds;
                var tenth = new Tenth((between - before) * 1e6 * Tenths / commands, (after - between) * 1e6 * Tenths / sessions,
                    SoakFigures.FromLine(await AskAsync(node, SoakNode.AtRest)));
                tenths.Add(tenth);
                output.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{seconds,6:0.0} {tenth.PerCommand,11:0} {tenth.PerSession,11:0} {tenth.AtRest.Heap / Mebi,9:0.0} {tenth.AtRest.Resident / Mebi,13:0.0} "
                    + $"{tenth.AtRest.Threads,8} {tenth.AtRest.Files,6} {tenth.AtRest.Actors,7}"));
            }
            string[] grown = [.. Grown(tenths[1..4], tenths[^3..], isLong: commands >= LongRunCommands)];
            output.WriteLine(grown.Length == 0 ? "the last tenths cost what the early ones did" : $"GROWN: {string.Join(", ", grown)}");
            return grown.Length == 0 ? 0 : 1;
        }
        finally
        {
            node.StandardInput.Close();
            await node.WaitForExitAsync();
            Directory.Delete(folder, recursive: true);
        }
    }

    private sealed record Tenth(double PerCommand, double PerSession, SoakFigures AtRest);

    private static IEnumerable<string> Grown(List<Tenth> early, List<Tenth> last, bool isLong)
    {
        // In a short run, the background compiler can take more processor time than the work of a tenth.
        if (isLong && Has(t => t.PerCommand, 1.5, 0)) yield return "processor time of a command";
        if (isLong && Has(t => t.PerSession, 1.5, 0)) yield return "processor time of a session";
        if (Has(t => t.AtRest.Heap, 1.1, 2 * Mebi)) yield return "managed heap";
        if (Has(t => t.AtRest.Resident, 1.25, 64 * Mebi)) yield return "working set";
        if (Has(t => t.AtRest.Threads, 1, 32)) yield return "threads";
        if (Has(t => t.AtRest.Files, 1, 32)) yield return "open files";
        if (Has(t => t.AtRest.Actors, 1, 16)) yield return "actors";

        // Other work on the machine makes one tenth dearer than the next: what has grown is more in each of the last than in any early one.
        bool Has(Func<Tenth, double> of, double factor, double room) => last.Min(of) > (factor * early.Max(of)) + room;
    }

    private static async Task<double> ProcessorAsync(Process node) => double.Parse(await AskAsync(node, SoakNode.Processor), CultureInfo.InvariantCulture);

    private static async Task<string> AskAsync(Process node, string question)
    {
        await node.StandardInput.WriteLineAsync(question);
        return await node.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("the node has ended");
    }

    // As hhs sends them.
    private static Task CommandAsync(string folder, int from, int to, int objects) => Parallel.ForEachAsync(
        Enumerable.Range(from, to - from), SomeAtOnce, async (i, cancel) =>
    {
        string id = SmallSets.Create(i % objects).Hash.ToString();
        string[] command = (i % 4) switch { 0 => ["add", id, $"element of {i}"], 1 => ["show", id], 2 => ["remove", id, "element 1"], _ => ["log", id] };
        var errors = new StringWriter();
        int? code = await ControlClient.TryRunAsync(folder, command, TextWriter.Null, errors, cancel);
        if (code != 0) throw new InvalidOperationException($"{string.Join(' ', command)}: code {code}, {errors}");
    });

    // Each peer is somebody new, and wants one object.
    private static Task MeetAsync(Uri node, KeyId key, int from, int to, int objects) => Parallel.ForEachAsync(
        Enumerable.Range(from, to - from), SomeAtOnce, async (i, cancel) =>
    {
        using var crowd = new Crowd(node, key, [SmallSets.Create((int)(i * 7919L % objects))]);
        await crowd.ConnectAsync(1);
        await crowd.UntilAllHaveAsync(SmallSets.Entries);
    });

    private const int Tenths = 10;
    private const int LongRunCommands = 10_000;
    private const double Mebi = 1024 * 1024;
    private static readonly ParallelOptions SomeAtOnce = new() { MaxDegreeOfParallelism = 8 };
}
