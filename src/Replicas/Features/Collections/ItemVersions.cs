using System.Buffers.Text;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Computes and parses item versions. A version is the hashes of the latest writes to an item, in Base64url, joined by dots.</summary>
/// <remarks>A write to another item does not change the version. Replicas with the same writes have the same version text.</remarks>
internal static class ItemVersions
{
    /// <summary>
    /// Returns the item with its <c>Version</c> set, computed from the map at version <paramref name="at"/>. A removed item is returned unchanged.
    /// </summary>
    public static StoredItem Fill(ReplicatedRecord record, DagVersion at, StoredItem item) =>
        item.Itself is null ? item : item.WithVersion(TextOf(Of(record, at, item.Key, MapItems.At(record, at).ChangedPropertiesOf(item.Key))));

    /// <summary>
    /// Sets the version of each item of a map in a space.
    /// In a space, the latest writes cannot be determined. So the version lists every write that supplied one of the item's current values.
    /// </summary>
    public static IEnumerable<StoredItem> Fill(IEnumerable<StoredItem> items, IEnumerable<RecordField> fields)
    {
        var writes = fields.ToLookup(field => StoredItem.Of(field.Name).Key, field => field.Candidates.Select(write => write.Entry), StringComparer.Ordinal);
        return items.Select(item => item.WithVersion(TextOf(Position.Of([.. writes[item.Key].SelectMany(each => each)]))));
    }

    /// <summary>Returns the latest writes to an item.</summary>
    /// <param name="record">The map.</param>
    /// <param name="at">The version of the map.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="changed">The item's properties that have fields of their own.</param>
    public static Position Of(ReplicatedRecord record, DagVersion at, string key, IEnumerable<string> changed)
    {
        var (view, log) = (record.View(at), record.Scope.Log);
        var writes = new List<int>(view.LatestWrites(StoredItem.Field(key, "")));
        foreach (string property in changed) writes.AddRange(view.LatestWrites(StoredItem.Field(key, property)));
        // Normally the version omits each write that precedes another in the list. A partial copy lacks the history to tell, so it keeps all of them.
        bool isMinimal = writes.Count == 1 || record.Scope.PartialData is not null;
        return log.PositionOf(isMinimal ? log.VersionOf([.. writes]) : log.MinimalVersionOf(writes));
    }

    /// <summary>Formats an item version, given the hashes of the item's latest writes. Returns an empty string if there are more than 64.</summary>
    public static string TextOf(Position writes) => writes.Count > WritesMax ? "" : string.Join('.', writes.Select(TextOf));

    /// <summary>Formats an item version that consists of one write: the entry's hash in Base64url.</summary>
    public static string TextOf(ContentHash write) => Base64Url.EncodeToString(write.ToBytes());

    /// <summary>Parses an untrusted item version into the hashes of the writes that it lists. Returns null if the text is not a valid version.</summary>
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
    // The length of one hash in a version text. Base64url omits the final '=' of a normal hash text.
    private const int HashUnits = ContentHash.TextLength - 1;
}
