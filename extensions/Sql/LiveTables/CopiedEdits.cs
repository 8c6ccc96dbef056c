namespace Hhs.Sql;

/// <summary>Completes the pending edits that had reached a collection before its history was forgotten. The collection's copy includes them.</summary>
internal static class CopiedEdits
{
    /// <summary>Records the outcomes of those edits, and deletes them, so that they are not written to the copy again.</summary>
    /// <param name="database">The database that contains the table.</param>
    /// <param name="table">The table.</param>
    /// <param name="nonces">The <see cref="EditBatch.Nonce"/> of each copied batch, also of batches from other databases.</param>
    public static void Complete(TablesDatabase database, TableDefinition table, IEnumerable<string> nonces)
    {
        var written = NumbersOf(database, table, nonces);
        if (written.Count == 0) return;
        // Edits are written in order, so the earlier ones have had their turn too.
        long last = written.Max();
        for (long read = 0; read < last && EditStore.ReadAfter(database, table, read) is [_, ..] page; read = page[^1].Number)
        {
            var completed = page.TakeWhile(edit => edit.Number <= last);
            EditStore.RecordOutcomes(database, [.. completed.Select(edit => edit.ToOutcome(written.Contains(edit.Number) ? null : UnknownOutcomeError))]);
        }
        EditStore.DeleteUpTo(database.Connection, table.Name, last);
    }

    private static HashSet<long> NumbersOf(TablesDatabase database, TableDefinition table, IEnumerable<string> nonces)
    {
        var pending = EditStore.Ids(database.Connection, table.Name)
            .ToDictionary(edit => edit.Id[..EditBatch.IdDigits], edit => edit.Number, StringComparer.Ordinal);
        var written = new HashSet<long>();
        foreach (string nonce in nonces)
        {
            if (nonce.Split('.') is not [_, var from, var to]) continue;
            if (!pending.TryGetValue(from, out long first) || !pending.TryGetValue(to, out long last)) continue;
            for (long number = first; number <= last; number++) written.Add(number);
        }
        return written;
    }

    private const string UnknownOutcomeError = "its outcome was lost with the collection's history: look, and write it again if it is missing";
}
