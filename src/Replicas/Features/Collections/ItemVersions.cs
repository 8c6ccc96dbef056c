using System.Buffers.Text;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Versions of items: the hashes of the last writes to an item, in Base64 for URLs, joined by dots.</summary>
/// <remarks>A write to another item leaves it as it is, and replicas with the same writes have the same text.</remarks>
internal static class ItemVersions
{
    /// <summary>An item that was read at a version of the record, with its own version. One that is gone has none.</summary>
    public static StoredItem Fill(ReplicatedRecord record, DagVersion at, StoredItem item) =>
        item.Itself is null ? item : item.WithVersion(TextOf(Of(record, at, item.Key, MapItems.At(record, at).ChangedOf(item.Key))));

    /// <summary>Items of a map of a space, with their versions. A snapshot does not know which write has seen which, so it names all.</summary>
    public static IEnumerable<StoredItem> Fill(IEnumerable<StoredItem> items, IEnumerable<RecordField> fields)
    {
        var writes = fields.ToLookup(field => StoredItem.Of(field.Name).Key, field => field.Candidates.Select(write => write.Entry), StringComparer.Ordinal);
        return items.Select(item => item.WithVersion(TextOf(Position.Of([.. writes[item.Key].SelectMany(each => each)]))));
    }

    /// <summary>The last writes to an item.</summary>
    /// <param name="record">The map.</param>
    /// <param name="at">The version of the map.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="changed">Its properties that have fields.</param>
    public static Position Of(ReplicatedRecord record, DagVersion at, string key, IEnumerable<string> changed)
    {
        var (view, log) = (record.View(at), record.Scope.Log);
        var writes = new List<int>(view.Entries(StoredItem.Field(key, "")));
        foreach (string property in changed) writes.AddRange(view.Entries(StoredItem.Field(key, property)));
        // A part does not know which write has seen which, so it names all.
        bool isMinimal = writes.Count == 1 || record.Scope.Held is not null;
        return log.PositionOf(isMinimal ? log.VersionOf([.. writes]) : log.MinimalVersionOf(writes));
    }

    /// <summary>The text of a version; empty if it has too many writes.</summary>
    public static string TextOf(Position writes) => writes.Count > WritesMax ? "" : string.Join('.', writes.Select(TextOf));

    /// <summary>The text of one write.</summary>
    public static string TextOf(ContentHash write) => Base64Url.EncodeToString(write.ToBytes());

    /// <summary>The writes that a text names; null if it is no version. The text comes from anybody.</summary>
    public static Position? Parse(string text, int writesMax = WritesMax)
    {
        if (text.Length >= writesMax * (HashUnits + 1)) return null;
        var writes = new List<ContentHash>();
        foreach (string each in text.Split('.'))
        {
            if (!ContentHash.TryParse(each.Replace('-', '+').Replace('_', '/') + "=", out var write)) return null;
            writes.Add(write);
        }
        return Position.Of([.. writes]);
    }

    private const int WritesMax = 64;
    private const int HashUnits = ContentHash.TextLength - 1;   // without the padding
}
