using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Loads replicas from the journal, and saves their auxiliary data. Loading skips validation, because entries are validated before they are stored.
/// </summary>
internal static class ReplicaStorage
{
    /// <summary>Loads an object from the journal. For an unknown id, the replica's log is empty.</summary>
    /// <exception cref="InvalidDataException">The index keys of an entry are damaged.</exception>
    public static Replica Load(
        ContentHash id,
        IJournal journal,
        PayloadStore payloads,
        TypeRegistry types,
        IForeignObjects? foreign = null,
        IRandomSource? random = null)
    {
        // A peer's data can name any id. A group's log then counts as an object that is not here, and never arrives.
        var stored = GroupLogs.IsLog(id) ? StoredLog.Empty : journal.ReadLog(id);
        Replica? replica = null;
        var findPayloadHash = stored.FindPayloadHash;
        var log = new DagLog(stored.Start, (entry, prev) =>
            findPayloadHash?.Invoke(entry) ?? PieceHashOf(replica, entry) ?? Header.PayloadHashOf(payloads.PayloadOf(entry), prev, entry));
        var keys = new TagCode.KeyPool();
        foreach (var entry in stored.Rest) log.Append(entry.Header, DecodeTags(id, entry.Header, entry.Tags, keys));
        (payloads.Log, payloads.FindUnpacked) = (log, stored.FindUnpacked);
        replica = Replica.Reopen(id, log, payloads, types, foreign, random, () => NamedRulesOf(id, journal));
        if (log.Count >= IndexedEntriesMin && journal.TryGetSetting(StoreKeys.Index + id, out var packed)) LoadIndex(replica, packed);
        return replica;
    }

    // Looks up the payload hash of one piece of an attachment; null for other entries. The attachment stores a list of these hashes.
    // Without the list, each request for the entry headers would read and hash the whole file.
    private static ContentHash? PieceHashOf(Replica? replica, ContentHash entry) =>
        replica?.Object is AttachmentObject file && replica.Log.TryIndex(entry, out int number) && number > 0 ? file.HashOf(number - 1) : null;

    /// <summary>Saves which rule set an <c>hhs/*</c> object follows. Call it before the object is downloaded.</summary>
    public static void SaveOriginalVersion(IJournal journal, ContentHash id, string version) =>
        // The caller can ask for the newest release. Store that release's actual name, because the newest release changes over time.
        journal.PutSetting(StoreKeys.Original + id, Encoding.UTF8.GetBytes(OriginalVersion.Find(version).Name));

    /// <summary>Saves a new object's rule set, unless that is the default. If damage takes its first entry, it then returns under the same one.</summary>
    public static void BackUpRuleSet(IJournal journal, Replica replica)
    {
        if (replica.StoredRuleSetName is not { } name || name == RuleSet.Newest.Name) return;
        try
        {
            SaveOriginalVersion(journal, replica.Id, name);
        }
        catch (JournalException)
        {
            // The object is stored, and its first entry has the name too.
        }
    }

    /// <summary>
    /// Saves the state that an object has computed from a long log, so that it loads faster next time. Call it only while the object is idle.
    /// </summary>
    public static void SaveIndex(IJournal journal, Replica replica)
    {
        if (replica.Log.Count < IndexedEntriesMin || replica.Object?.SaveIndex(IndexedEntriesMin) is not { } index) return;
        journal.PutSetting(StoreKeys.Index + replica.Id, PackIndex(index));
    }

    /// <summary>
    /// Compresses an index (an object's computed state) for storage, and adds a checksum.
    /// Without the checksum, a damaged index would be loaded and show wrong data.
    /// </summary>
    internal static byte[] PackIndex(ReadOnlySpan<byte> index)
    {
        var packed = new JsonBuffer();
        packed.Add(ContentHash.Of(index).ToBytes().AsSpan(0, ChecksumBytes));
        Varint.Write(index.Length, packed);
        packed.Add(Deflate.Compress(index));
        return packed.Written.ToArray();
    }

    /// <summary>
    /// Loads a saved index (an object's computed state) into the replica.
    /// An index that is damaged or has no checksum is ignored, and the object recomputes its state from the log.
    /// </summary>
    internal static void LoadIndex(Replica replica, ReadOnlyMemory<byte> packed)
    {
        if (packed.Length < ChecksumBytes) return;
        var head = packed.Span[ChecksumBytes..];
        if (!Varint.TryTake(ref head, out int length) || !Deflate.TryDecompress(packed[^head.Length..], length, out byte[] index)) return;
        if (ContentHash.Of(index).ToBytes().AsSpan(0, ChecksumBytes).SequenceEqual(packed.Span[..ChecksumBytes])) replica.Object!.RestoreIndex(index);
    }

    private const int ChecksumBytes = 8;
    // The fewest entries for which an object's computed state is saved. Replaying this many entries takes about 50 ms.
    private const int IndexedEntriesMin = 10_000;

    /// <summary>Returns the ids of the objects that a stored object depends on, such as its permissions object.</summary>
    public static IReadOnlySet<ContentHash> References(ContentHash id, IJournal journal)
    {
        var keys = new TagCode.KeyPool();
        return journal.ReadIndex(id).SelectMany(entry => DecodeTags(id, entry.Header, entry.Tags, keys))
            .Where(tag => tag.Key == ReplicatedObject.ObservesKey).Select(tag => tag.ValueAsHash!.Value).ToHashSet();
    }

    /// <summary>
    /// Returns the name of the protocol rules that a stored object follows, in the format of <see cref="Replica.StoredRuleSetName"/>.
    /// Null if the store has not recorded it, as in stores of earlier releases.
    /// </summary>
    public static string? RulesOf(ContentHash id, IJournal journal)
    {
        var keys = new TagCode.KeyPool();
        string? name = StoredRuleSet.FindIn(journal.ReadIndex(id).SelectMany(entry => DecodeTags(id, entry.Header, entry.Tags, keys)));
        return name is not null && StoredRuleSet.IsAssumed(name) ? NamedRulesOf(id, journal)?.Name ?? name : name;
    }

    /// <summary>Returns the rule set that the user has named for an object, or null.</summary>
    public static RuleSet? NamedRulesOf(ContentHash id, IJournal journal) =>
        journal.TryGetSetting(StoreKeys.Original + id, out var name) ? OriginalVersion.Find(Encoding.UTF8.GetString(name.Span)) : null;

    public static IReadOnlyList<Tag> DecodeTags(ContentHash id, Header header, ReadOnlyMemory<byte> bytes, TagCode.KeyPool keys) =>
        TagCode.TryDecode(bytes.Span, keys, out var tags)
            ? tags
            : throw new InvalidDataException($"the index keys of entry {header.Hash} of object {id} are unreadable, so the store is damaged");
}
