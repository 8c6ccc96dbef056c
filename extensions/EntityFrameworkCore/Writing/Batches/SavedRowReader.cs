using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads the added and edited rows of a batch through the scope's query, with one query for many.</summary>
internal static class SavedRowReader
{
    /// <summary>Returns the rows that it has found. Each of the others must be read by itself, which tells the reason.</summary>
    public static async Task<Dictionary<RowWriter, RowData>> ReadAsync(IEnumerable<RowWriter> rows, DbContext db)
    {
        Dictionary<RowWriter, RowData> found = [];
        var byTable = rows.Where(row => row.Identity is not null && !row.Write.Change.IsRemoved).GroupBy(row => row.Table);
        foreach (var ofTable in byTable.Where(ofTable => ofTable.Count() > 1))
        {
            var (first, byId) = (ofTable.First().Write, ofTable.ToLookup(row => row.Identity!.Id));
            try
            {
                foreach (var saved in await ofTable.Key.Queries.ReadManyAsync(db, first.Scope, byId.Select(id => id.Key), first.Cancel).ConfigureAwait(false))
                {
                    foreach (var row in byId[saved.Id]) found[row] = saved;
                }
            }
            catch (Exception error) when (RowLoader.IsAboutValue(error))
            {
                // A single read finds the row at fault.
            }
        }
        return found;
    }
}
