using System.Text.Json.Nodes;
using Hhs.Actors.Telemetry;
using Spectre.Console;

namespace Hhs.Node.Output;

/// <summary>Standard output of a command: JSON lines, plain text, or tables where a terminal shows them.</summary>
internal sealed class Report(bool json)
{
    /// <summary>Whether scripts read the output.</summary>
    public bool Json => json;

    /// <summary>Whether a person looks at it: no ANSI codes go anywhere else.</summary>
    public bool Terminal { get; } = !json && CommandIo.Current is null && !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb";

    /// <summary>A result in both forms; only one of them is made.</summary>
    public void Write(Func<JsonObject> forScripts, Func<string> forPeople) => Console.Out.WriteLine(json ? JsonLine.Of(forScripts()) : forPeople());

    /// <summary>The same of a node that runs on, also where that cannot be written.</summary>
    public void Tell(Func<JsonObject> forScripts, Func<string> forPeople) => Try(() => Write(forScripts, forPeople));

    /// <summary>Writes a warning to standard error.</summary>
    public void Warn(string message) => Failure.Warn(Console.Error, json, message);

    /// <summary>Writes what is no reason to end if nobody can be told: the disk of a log can be full, and a terminal closed.</summary>
    public static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (Exception unwritten) when (unwritten is IOException or UnauthorizedAccessException)
        {
        }
    }

    /// <summary>Rows of text, one JSON object each for scripts.</summary>
    /// <remarks>Very many are made anew as they are written, and kept by nobody.</remarks>
    public void Table(IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows)
    {
        if (Terminal && !rows.Skip(FramedMax).Any())
        {
            AnsiConsole.Write(Framed(columns, [.. rows]));
            return;
        }
        int[] widths = new int[columns.Count];
        foreach (var row in rows.Prepend(columns)) for (int i = 0; i < widths.Length; i++) widths[i] = Math.Max(widths[i], row[i].Length);
        using var output = new Blocks();
        foreach (var row in rows.Prepend(columns)) output.WriteLine(string.Join("  ", row.Select((cell, i) => cell.PadRight(widths[i]))).TrimEnd());
    }

    /// <summary>A table for a terminal; its cells are text, not markup.</summary>
    public static Table Framed(IReadOnlyList<string> columns, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        var table = new Table().Border(TableBorder.Rounded);
        foreach (string column in columns) table.AddColumn(Markup.Escape(column));
        foreach (var row in rows) table.AddRow([.. row.Select(Markup.Escape)]);
        return table;
    }

    /// <summary>Makes text from a peer harmless to a terminal: control characters are shown, not obeyed.</summary>
    public static string Visible(string text) => StderrLogger.Visible(text);

    private const int FramedMax = 10_000;
}
