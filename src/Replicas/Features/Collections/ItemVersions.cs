using System.Buffers.Text;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Computes and parses item versions. A version is the hashes of the latest writes to an item, in Base64url, joined by dots.</summary>
/// <remarks>A write to another item does not change the version. Replicas with the same writes have the same version text.</remarks>
internal static class ItemVersions
{
    /// <summary>Returns an item with its version filled, given the record version at which it was read. A removed item gets no version.</summary>
    public static StoredItem Fill(ReplicatedRecord record, DagVersion at, StoredItem item) =>
        item.Itself is null ? item : item.WithVersion(TextOf(Of(record, at, item.Key, MapItems.At(record, at).ChangedPropertiesOf(item.Key))));

    /// <summary>
    /// Fills the versions of the items of a map in a space. A snapshot does not know the order of writes, so each version lists all current writes.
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
        // A partial copy does not know which write follows which, so its version lists all current writes.
        bool isMinimal = writes.Count == 1 || record.Scope.PartialData is not null;
        return log.PositionOf(isMinimal ? log.VersionOf([.. writes]) : log.MinimalVersionOf(writes));
    }

    /// <summary>Returns the text of a version, or an empty string if the version has too many writes.</summary>
    public static string TextOf(Position writes) => writes.Count > WritesMax ? "" : string.Join('.', writes.Select(TextOf));

    /// <summary>Returns the text of a version with one write.</summary>
    public static string TextOf(ContentHash write) => Base64Url.EncodeToString(write.ToBytes());

    /// <summary>Parses an untrusted version text into its writes. Returns null if the text is not a valid version.</summary>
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
    private const int HashUnits = ContentHash.TextLength - 1;   // The text of a hash omits the padding character.
}
