namespace Hhs.Files;

/// <summary>An import file that has been scanned completely, and can now be read row by row.</summary>
internal interface IImportSource
{
    /// <summary>The columns that have a name or a value. Empty for JSON.</summary>
    IReadOnlyList<ImportColumn> Columns { get; }

    /// <summary>Warnings and decisions about the file, one sentence each.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>Enumerates the rows from the start of the file.</summary>
    IEnumerable<ImportRow> Rows();
}
