namespace Hhs.Files;

/// <summary>A workbook in any format, whose sheets are read in sequence.</summary>
internal interface IWorkbook : IDisposable
{
    /// <summary>The sheets. Read a sheet's rows before moving to the next sheet.</summary>
    IEnumerable<Sheet> Sheets { get; }
}

/// <summary>A sheet of a workbook.</summary>
/// <param name="Name">The sheet's name.</param>
/// <param name="IsVisible">False if the sheet is hidden.</param>
/// <param name="Rows">The sheet's rows. Empty rows may be omitted.</param>
/// <param name="Merged">The merged cells that span several rows. The list is complete only after all rows have been read.</param>
internal sealed record Sheet(string Name, bool IsVisible, IEnumerable<SheetRow> Rows, IReadOnlyList<MergedCells> Merged);

/// <summary>A merged range of cells that spans several rows. The first cell holds the content.</summary>
internal readonly record struct MergedCells(int FirstLine, int LastLine, int Column);
