using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Objects;

/// <summary>The payloads of one object: those still on their way to the disk, a bounded cache, and the journal behind both.</summary>
/// <remarks>Safe for use by the object and its gossip channel at once.</remarks>
internal sealed class PayloadStore(ContentHash objectId, IJournal journal, int cachedBytesMax) : IPayloadSource
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, ReadOnlyMemory<byte>> _undurable = [];
    private readonly Dictionary<ContentHash, LinkedListNode<(ContentHash Entry, ReadOnlyMemory<byte> Json)>> _cached = [];
    private readonly LinkedList<(ContentHash Entry, ReadOnlyMemory<byte> Json)> _byUse = [];
    private int _cachedBytes;

    /// <summary>The store behind it.</summary>
    public IJournal Journal => journal;

    /// <summary>The object's log, once it is known: where an entry is in it helps to find its payload.</summary>
    public DagLog? Log { get; set; }

    /// <summary>The record of an admitted entry for the journal; its payload can be read from now on.</summary>
    public JournalEntry Record(Entry entry, IReadOnlyList<Tag> tags)
    {
        var json = AttachmentPayloads.TextOf(entry.Payload);
        Hold(entry.Hash, json);
        return new(entry.Header, json, TagCode.Encode(tags));
    }

    /// <summary>Keeps a payload until <see cref="Stored"/> says that the journal has it.</summary>
    public void Hold(ContentHash entry, ReadOnlyMemory<byte> json)
    {
        lock (_lock) _undurable[entry] = json;
    }

    /// <summary>The journal has the payload.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="isWanted">Whether it may be asked for soon: of many that were stored together each would only drive out the one before.</param>
    public void Stored(ContentHash entry, bool isWanted = true)
    {
        lock (_lock)
        {
            if (_undurable.Remove(entry, out var json) && isWanted) Cache(entry, json);
        }
    }

    /// <summary>The payload as JSON text, of an admitted entry.</summary>
    public bool TryRead(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        if (TryRecall(entry, out json)) return true;
        if (!TryReadStored(entry, out json)) return false;
        Cache(entry, json);
        return true;
    }

    /// <summary>The same for who reads a log in order: what is read once more will be long after, so it takes nobody's place in the cache.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="number">Its number in the log.</param>
    /// <param name="json">The payload.</param>
    public bool TryReadNext(ContentHash entry, int number, out ReadOnlyMemory<byte> json) =>
        TryRecall(entry, out json) || journal.TryReadPayload(objectId, entry, number, out json);

    private bool TryRecall(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        lock (_lock)
        {
            if (_undurable.TryGetValue(entry, out json)) return true;
            if (!_cached.TryGetValue(entry, out var node)) return false;
            _byUse.Remove(node);
            _byUse.AddLast(node);
            json = node.Value.Json;
            return true;
        }
    }

    private bool TryReadStored(ContentHash entry, out ReadOnlyMemory<byte> json)
    {
        if (Log is { } log && log.TryIndex(entry, out int number)) return journal.TryReadPayload(objectId, entry, number, out json);
        return journal.TryReadPayload(objectId, entry, out json);
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) => LiteralReader.TryRead(TextOf(entry).Span, out var literal, out var why)
        ? (Literal.Map)literal : throw new UnreachableException($"entry {entry.Short} of object {objectId.Short}: {why}");

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> TextOf(ContentHash entry)
    {
        if (TryRead(entry, out var json)) return json;
        throw new UnreachableException($"entry {entry.Short} of object {objectId.Short} is in the index and not in the journal");
    }

    private void Cache(ContentHash entry, ReadOnlyMemory<byte> json)
    {
        // A file is read once, in order. Else each open attachment would fill a cache of its own.
        if (AttachmentPayloads.IsText(json)) return;
        lock (_lock)
        {
            if (_cached.ContainsKey(entry)) return;
            _cached.Add(entry, _byUse.AddLast((entry, json)));
            _cachedBytes += json.Length + NodeBytes;
            while (_cachedBytes > cachedBytesMax && _byUse.First is { } oldest)
            {
                _byUse.RemoveFirst();
                _cached.Remove(oldest.Value.Entry);
                _cachedBytes -= oldest.Value.Json.Length + NodeBytes;
            }
        }
    }

    private const int NodeBytes = 160;   // what an entry of the cache costs beside its text
}
