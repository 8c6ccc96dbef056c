using System.Globalization;
using Hhs.Model.Json;

namespace Hhs.Files;

/// <summary>Result of an import, row by row.</summary>
public sealed record ImportReport
{
    /// <summary>Rows that are stored now and were not before.</summary>
    public int Added { get; init; }

    /// <summary>Items of a map that had other values before.</summary>
    public int Changed { get; init; }

    /// <summary>Rows that were there already, as they are in the file.</summary>
    public int Unchanged { get; init; }

    /// <summary>How many rows were not taken.</summary>
    public int NotTaken { get; init; }

    /// <summary>The first hundred of these, with the reason.</summary>
    public IReadOnlyList<ImportProblem> Problems { get; init; } = [];

    /// <summary>What the columns are called, and what has been taken for what; empty for JSON.</summary>
    public IReadOnlyList<ImportColumn> Columns { get; init; } = [];

    /// <summary>What has been decided about the file and is worth a look, a sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The first rows as they are, or would be, in the object.</summary>
    public IReadOnlyList<Literal> First { get; init; } = [];

    /// <summary>The line up to which all is stored.</summary>
    public int Line { get; init; }

    /// <summary>The numbers, for a person.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Added} added, {Changed} changed, {Unchanged} as they were, {NotTaken} not taken");
}

/// <summary>A row that was not taken.</summary>
/// <param name="Line">Its line in the file; of a workbook, its row.</param>
/// <param name="Why">The reason.</param>
public sealed record ImportProblem(int Line, string Why);

/// <summary>A column of a file.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">What its cells are: text, number, true or false, date, mixed; or nothing.</param>
public sealed record ImportColumn(string Name, string Kind);

/// <summary>An import was stopped, by its caller or by a failure. What has been stored stays; the same import again goes on.</summary>
public sealed class ImportStoppedException(ImportReport report, Exception cause) : Exception(cause.Message, cause)
{
    /// <summary>What was done before that.</summary>
    public ImportReport Report { get; } = report;
}
