using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Packing;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Objects;

/// <summary>Stored form of a replica: read back without judging anew what was judged before it was stored.</summary>
internal static class StoredReplica
{
    /// <summary>Reads an object back.</summary>
    /// <exception cref="InvalidDataException">The index keys of an entry are damaged.</exception>
    public static Replica Read(
        ContentHash id,
        IJournal journal,
        PayloadStore payloads,
        TypeRegistry types,
        IForeignObjects? foreign = null,
        IRandomSource? random = null)
    {
        var stored = journal.ReadLog(id);
        Replica? replica = null;
        var log = new DagLog(stored.Start, (entry, prev) => ListedHash(replica, entry) ?? Header.PayloadHashOf(payloads.PayloadOf(entry), prev, entry));
        var keys = new TagCode.KeyPool();
        foreach (var entry in stored.Rest) log.Append(entry.Header, DecodeTags(id, entry.Header, entry.Tags, keys));
        payloads.Log = log;
        replica = Replica.Reopen(id, log, payloads, types, foreign, random);
        if ((log.Count == 0 || !replica.AreRulesFound) && journal.TryGetSetting(StoreKeys.Original + id, out var version))
            replica.Assume(OriginalVersion.Find(Encoding.UTF8.GetString(version.Span)), isSaid: true);
        if (log.Count >= IndexedFrom && journal.TryGetSetting(StoreKeys.Index + id, out var packed)) TakeIndex(replica, packed);
        return replica;
    }

    // Otherwise a peer's request for headers would read and hash the whole file.
    private static ContentHash? ListedHash(Replica? replica, ContentHash entry) =>
        replica?.Object is AttachmentObject file && replica.Log.TryIndex(entry, out int number) && number > 0 ? file.HashOf(number - 1) : null;

    /// <summary>Keeps which version of the TypeScript original an object is shared with, as long as its log does not tell.</summary>
    public static void KeepOriginal(IJournal journal, ContentHash id, string version) =>
        journal.PutSetting(StoreKeys.Original + id, Encoding.UTF8.GetBytes(OriginalVersion.Find(version).Name));   // the newest one is another some day

    /// <summary>Keeps what an object has worked out from a long log, so that it opens quickly the next time. Called when nothing of it is under way.</summary>
    public static void KeepIndex(IJournal journal, Replica replica)
    {
        if (replica.Log.Count < IndexedFrom || replica.Object?.KeepIndex(IndexedFrom) is not { } index) return;
        journal.PutSetting(StoreKeys.Index + replica.Id, PackIndex(index));
    }

    /// <summary>An index with its checksum: one that was damaged could show other data than the log has.</summary>
    internal static byte[] PackIndex(ReadOnlySpan<byte> index)
    {
        var packed = new JsonBuffer();
        packed.Add(ContentHash.Of(index).ToBytes().AsSpan(0, ChecksumBytes));
        Varint.Write(index.Length, packed);
        packed.Add(Deflate.Compress(index));
        return packed.Written.ToArray();
    }

    /// <summary>Takes an index that was kept; one that is damaged, or of a release without checksums, is made anew.</summary>
    internal static void TakeIndex(Replica replica, ReadOnlyMemory<byte> packed)
    {
        if (packed.Length < ChecksumBytes) return;
        var head = packed.Span[ChecksumBytes..];
        if (!Varint.TryTake(ref head, out int length) || !Deflate.TryExpand(packed[^head.Length..], length, out byte[] index)) return;
        if (ContentHash.Of(index).ToBytes().AsSpan(0, ChecksumBytes).SequenceEqual(packed.Span[..ChecksumBytes])) replica.Object!.TakeIndex(index);
    }

    private const int ChecksumBytes = 8;
    private const int IndexedFrom = 10_000;   // entries: so many are applied in some 50 ms

    /// <summary>The objects that a stored one is judged by.</summary>
    public static IReadOnlySet<ContentHash> References(ContentHash id, IJournal journal)
    {
        var keys = new TagCode.KeyPool();
        return journal.ReadIndex(id).SelectMany(entry => DecodeTags(id, entry.Header, entry.Tags, keys))
            .Where(tag => tag.Key == ReplicatedObject.ObservesKey).Select(tag => tag.ValueAsHash!.Value).ToHashSet();
    }

    /// <summary>Rule set of a stored object, as <see cref="Replica.KnownRules"/>; null where nothing is known, as in stores of earlier releases.</summary>
    public static string? RulesOf(ContentHash id, IJournal journal)
    {
        var keys = new TagCode.KeyPool();
        return Replica.RulesIn(journal.ReadIndex(id).SelectMany(entry => DecodeTags(id, entry.Header, entry.Tags, keys)));
    }

    public static IReadOnlyList<Tag> DecodeTags(ContentHash id, Header header, ReadOnlyMemory<byte> bytes, TagCode.KeyPool keys) =>
        TagCode.TryDecode(bytes.Span, keys, out var tags)
            ? tags
            : throw new InvalidDataException($"the index keys of entry {header.Hash} of object {id} are unreadable, so the store is damaged");
}
