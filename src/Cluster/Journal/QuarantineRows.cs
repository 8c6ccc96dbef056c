using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>The store's list of damaged records that have been set aside (the quarantine). Each record is one row of the <see cref="SharedTable"/>.</summary>
/// <remarks>This class reads the rows and builds changes to them. The caller commits the changes.</remarks>
internal sealed class QuarantineRows(SharedTable table)
{
    /// <summary>Refreshes the table and returns all quarantined records.</summary>
    internal IReadOnlyList<QuarantinedRecord> ReadAll()
    {
        table.Refresh();
        return [.. table.Rows(Prefix).Select(row => Read(ContentHash.Parse(row.Key.AsSpan(Prefix.Length, ContentHash.TextLength)), row.Value))];
    }

    /// <summary>Returns the number of an object's quarantined records, without refreshing the table.</summary>
    internal int Count(ContentHash id) => table.Rows(PrefixOf(id)).Length;

    /// <summary>
    /// Returns the table changes that add one row for each of an object's damaged records.
    /// <paramref name="sequence"/> is the sequence number of the event that marks the records as damaged, and becomes part of each row's key.
    /// </summary>
    internal static SharedTable.Change[] ChangesToAdd(ContentHash id, long sequence, IEnumerable<QuarantinedRecord> records) =>
    [
        .. records.Select((record, i) => new SharedTable.Change(
            PrefixOf(id) + string.Create(CultureInfo.InvariantCulture, $"{sequence:D19}/{i:D9}"), Write(record))),
    ];

    /// <summary>Returns the changes that remove all rows of an object.</summary>
    internal IEnumerable<SharedTable.Change> ChangesToRemove(ContentHash id) => table.Rows(PrefixOf(id)).Select(row => new SharedTable.Change(row.Key, null));

    /// <summary>Refreshes the table and returns the changes that remove the rows of all objects.</summary>
    internal SharedTable.Change[] ChangesToClear()
    {
        table.Refresh();
        return [.. table.Rows(Prefix).Select(row => new SharedTable.Change(row.Key, null))];
    }

    /// <summary>
    /// Finds the entries in the commit that were earlier set aside as damaged, and are now stored again.
    /// Returns the table changes that remove them from the quarantine.
    /// </summary>
    internal IEnumerable<SharedTable.Change> ChangesForRestored(ObjectCommit commit)
    {
        var rows = table.Rows(PrefixOf(commit.Id));
        if (rows.Length == 0) return [];
        var added = commit.Added.ToHashSet();
        return rows.Where(row => Read(commit.Id, row.Value).Entry is { } entry && added.Contains(entry)).Select(row => new SharedTable.Change(row.Key, null));
    }

    private static string PrefixOf(ContentHash id) => $"{Prefix}{id}/";

    private static byte[] Write(QuarantinedRecord record) =>
        [.. record.Entry is { } entry ? entry.ToBytes() : new byte[ContentHash.SizeBytes], .. Encoding.UTF8.GetBytes(record.Reason)];

    private static QuarantinedRecord Read(ContentHash id, byte[] value)
    {
        var hash = ContentHash.FromDigest(value.AsSpan(0, ContentHash.SizeBytes));
        return new(id, hash == default ? null : hash, Encoding.UTF8.GetString(value.AsSpan(ContentHash.SizeBytes)));
    }

    private const string Prefix = "q/";
}
