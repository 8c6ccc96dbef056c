using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Node;

/// <summary>
/// Owns the temporary folder, nodes, phases and result of a demo. Disposing kills the nodes, and deletes the folder except with <c>--keep</c>.
/// </summary>
/// <param name="report">The output.</param>
/// <param name="configFile">The full path of the user's configuration file, or null.</param>
/// <param name="keep">Whether to keep the folder after the demo.</param>
/// <param name="isVerbose">Whether to show the commands and the duration of each phase.</param>
/// <param name="cancel">Is cancelled by Ctrl-C.</param>
internal sealed class DemoStage(Report report, string? configFile, bool keep, bool isVerbose, CancellationToken cancel) : IAsyncDisposable
{
    private readonly List<DemoNode> _nodes = [];
    private readonly List<DemoPhase> _phases = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("hhs-demo-").FullName;

    public DemoScreen Screen { get; } = new(report, isVerbose);

    public string? ConfigFile => configFile;

    public CancellationToken Cancel => cancel;

    /// <summary>The nodes whose sent bytes are summed for each phase, or null if bytes are not counted.</summary>
    public IReadOnlyList<DemoNode>? Metered { get; set; }

    /// <summary>The completed phases.</summary>
    public IReadOnlyList<DemoPhase> Phases => _phases;

    /// <summary>Adds a node without starting it.</summary>
    public DemoNode Add(string name, string start = DemoNode.Serve)
    {
        string folder = Path.Combine(Folder, name.Replace("'", "", StringComparison.Ordinal).Replace(' ', '-'));
        _nodes.Add(new(name, folder, start, cancel) { Screen = Screen, ConfigFile = configFile is null ? null : WriteConfig() });
        return _nodes[^1];
    }

    public void Announce(string sentence) => Screen.Announce(sentence);

    /// <summary>Announces and runs a phase of the demo, and records its duration for the result.</summary>
    public async Task PhaseAsync(string name, string sentence, Func<Task> run)
    {
        Announce(sentence);
        var clock = Stopwatch.StartNew();
        await run();
        long? sent = Metered is null ? null : (await Task.WhenAll(Metered.Select(node => node.BytesSentAsync()))).Sum();
        _phases.Add(new(name, Round(clock.Elapsed), sent - _phases.Sum(phase => phase.Bytes)));
    }

    /// <summary>Prints a table, and an empty line above it.</summary>
    public void Table(string[] columns, IEnumerable<string[]> rows)
    {
        if (report.Json) return;
        Console.Out.WriteLine();
        report.Table(columns, [.. rows]);
    }

    /// <summary>Prints the table of the phases if <c>--verbose</c> is set.</summary>
    public void ShowPhases()
    {
        if (!isVerbose) return;
        var all = _phases.Append(new("whole", Screen.Clock.Elapsed.TotalSeconds, _phases.Sum(phase => phase.Bytes)));
        if (Metered is null) Table(["phase", "time"], all.Select(phase => (string[])[phase.Name, DemoScreen.Seconds(phase.Seconds)]));
        else Table(["phase", "time", "sent by all nodes"], all.Select(p => (string[])[p.Name, DemoScreen.Seconds(p.Seconds), DemoScreen.Bytes(p.Bytes ?? 0)]));
    }

    /// <summary>Prints the result of the demo, and returns the exit code.</summary>
    /// <param name="isGood">Whether all checks have passed.</param>
    /// <param name="verdict">The outcome as a sentence.</param>
    /// <param name="figures">An object whose properties become the scenario's own fields in the JSON output.</param>
    /// <param name="remarks">Lines that the text output has above the verdict.</param>
    public int PrintResult(bool isGood, string verdict, object figures, params IEnumerable<string> remarks)
    {
        string[] folderNote = keep ? [$"The nodes' folders are in {Folder}"] : [];
        report.Write(
            () =>
            {
                var json = JsonSerializer.SerializeToNode(figures, JsonLine.Options)!.AsObject();
                json.Insert(0, "good", isGood);
                json.Insert(1, "verdict", verdict);
                json["seconds"] = Round(Screen.Clock.Elapsed);
                json["kept"] = keep ? Folder : null;
                return json;
            },
            () => string.Join(Environment.NewLine, ["", .. remarks, $"Verdict: {verdict}.", .. folderNote]));
        return isGood ? ExitCode.Ok : ExitCode.Failed;
    }

    /// <summary>Converts a duration to seconds with three decimals, for the JSON output.</summary>
    public static double Round(TimeSpan time) => Math.Round(time.TotalSeconds, 3);

    public Task KillAllAsync() => _nodes.EachAsync(node => node.DisposeAsync().AsTask());

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        if (!keep || _nodes.Count == 0) Directory.Delete(Folder, recursive: true);
    }

    // Writes a configuration file for the demo's nodes, and returns its path.
    // The file includes the user's configuration, but clears its peers, trackers and cluster, because a demo must not contact real nodes.
    private string WriteConfig()
    {
        string file = Path.Combine(Folder, "demo.conf");
        File.WriteAllText(file, $$"""
            include {{JsonSerializer.Serialize(configFile, JsonLine.Options)}}
            hhs { peers = [], trackers = [], via = [], cluster { listen = "", seeds = [] } }
            """);
        return file;
    }
}

/// <summary>A phase of a demo, with its duration and the bytes that all nodes sent during the phase.</summary>
internal sealed record DemoPhase(string Name, double Seconds, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Bytes);
