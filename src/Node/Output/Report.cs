using System.Text.Json.Nodes;
using Hhs.Actors;
using Spectre.Console;

namespace Hhs.Node;

/// <summary>Writes a command's results to standard output, as JSON lines, plain text, or framed tables in a terminal.</summary>
internal sealed class Report(bool json)
{
    /// <summary>Whether the output is JSON, as requested with <c>--json</c>.</summary>
    public bool Json => json;

    /// <summary>Whether the output is an interactive terminal. ANSI codes are written only if this is true.</summary>
    public bool Terminal { get; } = !json && CommandIo.Current is null && !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb";

    /// <summary>Writes a result as JSON or as text. Only the function for the selected format is called.</summary>
    public void Write(Func<JsonObject> toJson, Func<string> toText) => Console.Out.WriteLine(json ? JsonLine.Of(toJson()) : toText());

    /// <summary>Writes a result like <see cref="Write"/>, but ignores I/O errors, so that a long-running node survives a broken output.</summary>
    public void TryWrite(Func<JsonObject> toJson, Func<string> toText) => IgnoreIoErrors(() => Write(toJson, toText));

    /// <summary>Writes a warning to standard error.</summary>
    public void Warn(string message) => Failure.Warn(Console.Error, json, message);

    /// <summary>Runs a write and ignores I/O errors. A full log disk or a closed terminal is no reason to end the process.</summary>
    public static void IgnoreIoErrors(Action write)
    {
        try
        {
            write();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
        }
    }

    /// <summary>Writes rows of text as a table: framed in a terminal, and otherwise as aligned columns.</summary>
    /// <remarks>The rows are enumerated several times and not buffered, so that very large tables need little memory.</remarks>
    public void Table(IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows)
    {
        if (Terminal && !rows.Skip(FramedRowsMax).Any())
        {
            AnsiConsole.Write(Framed(columns, [.. rows]));
            return;
        }
        int[] widths = new int[columns.Count];
        foreach (var row in rows.Prepend(columns)) for (int i = 0; i < widths.Length; i++) widths[i] = Math.Max(widths[i], row[i].Length);
        using var output = new BufferedOutput();
        foreach (var row in rows.Prepend(columns)) output.WriteLine(string.Join("  ", row.Select((cell, i) => cell.PadRight(widths[i]))).TrimEnd());
    }

    /// <summary>Builds a framed table for a terminal. The cells are escaped, so they are never interpreted as markup.</summary>
    public static Table Framed(IReadOnlyList<string> columns, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        var table = new Table().Border(TableBorder.Rounded);
        foreach (string column in columns) table.AddColumn(Markup.Escape(column));
        foreach (var row in rows) table.AddRow([.. row.Select(Markup.Escape)]);
        return table;
    }

    /// <summary>Escapes control characters, so that text from a peer cannot control the terminal.</summary>
    public static string Visible(string text) => StderrLogger.EscapeControls(text);

    private const int FramedRowsMax = 10_000;
}
