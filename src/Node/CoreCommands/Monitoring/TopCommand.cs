using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Hhs.Node;

/// <summary><c>hhs top</c>: shows the current activity of the running node. It refreshes continuously in a terminal, and otherwise prints once.</summary>
/// <remarks>The node takes one sample for each request. The calling process has the terminal, so it repeats the request and draws the display.</remarks>
internal static class TopCommand
{
    private static readonly Option<bool> Once = new("--once")
    {
        Description = "Measure for one second, print and exit. This is the default without a terminal",
    };

    public static Command Make()
    {
        var command = new Command("top", "Show the sessions, objects and rates of the running node, until Ctrl-C") { Once };
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            if (CommandIo.Current is { } io)
            {
                Show(context.Report, await TopSample.TakeAsync(io.Node, cancel));
                return ExitCode.Ok;
            }
            if (!IsLive(parsed) || !ControlClient.IsServed(context.DataDirectory)) throw await context.NoNodeErrorAsync();
            await AnsiConsole.Live(new Text("Measuring for a second")).StartAsync(live => RefreshAsync(context, live, cancel));
            return ExitCode.Ok;
        });
        return command;
    }

    /// <summary>Returns whether the command draws a live display in the calling process, and polls the node for samples.</summary>
    public static bool IsLive(ParseResult parsed) =>
        !parsed.GetValue(Once) && new Report(parsed.GetValue(GlobalOptions.Json)).Terminal;

    private static async Task RefreshAsync(CommandContext context, LiveDisplayContext live, CancellationToken cancel)
    {
        while (await RequestSampleAsync(context.DataDirectory, cancel) is { } sample) live.UpdateTarget(Render(sample));
        if (!cancel.IsCancellationRequested) throw await context.NoNodeErrorAsync();
    }

    // Requests one sample from the node. Returns null if no node is running, or after Ctrl-C, which is the normal way to end the command.
    private static async Task<TopSample?> RequestSampleAsync(string folder, CancellationToken cancel)
    {
        using StringWriter output = new(), errors = new();
        try
        {
            int? code = await ControlClient.TryRunAsync(folder, ["top", "--once", "--json"], output, errors, cancel);
            if (code == ExitCode.Ok) return JsonSerializer.Deserialize<TopSample>(output.ToString(), JsonLine.Options);
            if (code is null || cancel.IsCancellationRequested) return null;
            throw new CommandException(code.Value, errors.ToString().Trim());
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private static void Show(Report report, TopSample sample)
    {
        if (report.Json)
        {
            report.Write(() => JsonSerializer.SerializeToNode(sample, JsonLine.Options)!.AsObject(), () => "");
            return;
        }
        foreach (string line in Summary(sample)) Console.Out.WriteLine(line);
        if (sample.Sessions.Count > 0) report.Table(SessionColumns, SessionRows(sample));
        if (sample.Objects.Count > 0) report.Table(ObjectColumns, ObjectRows(sample));
    }

    // Renders the sample, with as many table rows as fit the terminal.
    // Twelve lines are reserved: two for the summary, and five for each of the two tables (frame, header, and the count of omitted rows).
    private static Rows Render(TopSample sample)
    {
        int rowsMax = Math.Max(1, (AnsiConsole.Profile.Height - 12) / 2);
        var fitting = sample with { Sessions = [.. sample.Sessions.Take(rowsMax)], Objects = [.. sample.Objects.Take(rowsMax)] };
        return new(
        [
            .. Summary(sample).Select(line => (IRenderable)new Text(line)),
            .. sample.Sessions.Count > 0 ? (IRenderable[])[Report.Framed(SessionColumns, SessionRows(fitting))] : [],
            .. sample.Objects.Count > 0 ? (IRenderable[])[Report.Framed(ObjectColumns, ObjectRows(fitting))] : [],
        ]);
    }

    private static string[] Summary(TopSample s) =>
    [
        $"{Count(s.SessionCount, "session")}, {Count(s.ObjectCount, "object")} ({s.Awake} loaded), {s.Entries} entries",
        $"{Number(s.EntriesPerSecond)} entries/s in {Number(s.CommitsPerSecond)} commits/s{(s.CommitMs is { } ms ? $" of {Number(ms)} ms" : "")}, "
            + $"{Sizes.Text(s.ReceivedPerSecond)}/s in, {Sizes.Text(s.SentPerSecond)}/s out",
    ];

    private static readonly string[] SessionColumns = ["peer", "", "address", "round trip"];

    private static IReadOnlyList<IReadOnlyList<string>> SessionRows(TopSample sample) =>
    [
        .. sample.Sessions.Select(s => (string[])[s.KeyId, s.Inbound ? "from" : "to", s.Remote, s.RoundTripMs is { } ms ? $"{Number(ms)} ms" : ""]),
        .. sample.SessionCount > sample.Sessions.Count ? (string[][])[[$"and {sample.SessionCount - sample.Sessions.Count} more", "", "", ""]] : [],
    ];

    private static readonly string[] ObjectColumns = ["object", "name", "entries/s"];

    private static IReadOnlyList<IReadOnlyList<string>> ObjectRows(TopSample sample) =>
        [.. sample.Objects.Select(o => (string[])[o.Id, o.Name, Number(o.EntriesPerSecond)])];

    private static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    private static string Number(double number) => number.ToString(number < 10 ? "0.#" : "0", CultureInfo.InvariantCulture);
}
