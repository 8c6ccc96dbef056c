using System.Text;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Reads and writes the table <c>setting</c> on the caller's connection. Thread-safe.</summary>
/// <remarks>In a device's store, each setting has a checksum, because the device's key is among them. A damaged setting counts as absent.</remarks>
/// <param name="store">Any connection to the store. It is used only to find out whether there are checksums.</param>
internal sealed class SqliteSettings(SqliteSession store)
{
    internal bool HasChecksums { get; } = store.IsDeviceStore;

    private string Select => HasChecksums ? "SELECT name, value, checksum FROM setting" : "SELECT name, value FROM setting";

    private string SelectOne => field ??= $"{Select} WHERE name = ?";

    /// <summary>Returns a setting's value, or null if it is absent or damaged.</summary>
    internal byte[]? Read(SqliteSession session, string name, out bool isDamaged)
    {
        var row = session[SelectOne].Bind(name);
        bool exists = row.Step();
        isDamaged = exists && !IsIntact(row, name);
        byte[]? value = exists && !isDamaged ? row.Blob(1).ToArray() : null;
        row.Reset();
        return value;
    }

    /// <summary>Enumerates the settings whose names have a prefix. The names of damaged ones are added to <paramref name="damaged"/>.</summary>
    internal IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> ReadIntact(SqliteSession session, string prefix, List<string>? damaged = null)
    {
        // Reading all settings needs no index, so a salvage finds them even if the index is damaged.
        var rows = prefix.Length == 0 ? session[Select] : session[$"{Select} WHERE name >= ? ORDER BY name"].Bind(prefix);
        while (rows.Step())
        {
            string name = rows.IsNull(0) ? "" : rows.Text(0);
            if (!IsIntact(rows, name)) damaged?.Add(name);
            else if (name.StartsWith(prefix, StringComparison.Ordinal)) yield return new(name, rows.Blob(1).ToArray());
            else break;
        }
        rows.Reset();
    }

    /// <summary>Returns whether <see cref="Put"/> would change nothing.</summary>
    internal bool HasValue(SqliteSession session, string name, ReadOnlyMemory<byte>? value)
    {
        if (Read(session, name, out bool isDamaged) is not { } stored) return value is null && !isDamaged;
        return value is { } bytes && bytes.Span.SequenceEqual(stored);
    }

    /// <summary>Writes a setting in the caller's transaction. A null value removes it.</summary>
    internal void Put(SqliteSession session, string name, ReadOnlyMemory<byte>? value)
    {
        if (value is not { } bytes) session["DELETE FROM setting WHERE name = ?"].Bind(name).Run();
        else if (!HasChecksums) session["INSERT OR REPLACE INTO setting VALUES (?, ?)"].Bind(name).Bind(bytes.Span).Run();
        else session["INSERT OR REPLACE INTO setting VALUES (?, ?, ?)"].Bind(name).Bind(bytes.Span).Bind(Checksum(name, bytes.Span)).Run();
    }

    private bool IsIntact(SqliteStatement row, string name) => !HasChecksums || Checksum(name, row.Blob(1)) == row.Integer(2);

    private static long Checksum(string name, ReadOnlySpan<byte> value) =>
        RecordCodec.PayloadChecksum(value.Length, Encoding.UTF8.GetBytes(name), value);
}
