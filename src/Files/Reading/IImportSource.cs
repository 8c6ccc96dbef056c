namespace Hhs.Files.Reading;

/// <summary>A file that has been looked at as a whole, and can be read row by row.</summary>
internal interface IImportSource
{
    /// <summary>Its columns that have something in them; none for JSON.</summary>
    IReadOnlyList<ImportColumn> Columns { get; }

    /// <summary>What has been decided about it, a sentence each.</summary>
    IReadOnlyList<string> Notes { get; }

    /// <summary>Reads its rows, from the first on.</summary>
    IEnumerable<ImportRow> Rows();
}
