using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Journal;

/// <summary>Summary of an object after an event of its index stream. Every event contains a head, so reading the last event is enough.</summary>
/// <param name="Epoch">The sequence number of the event that last acquired the object. The process that wrote that event owns the object.</param>
/// <param name="Entries">The number of usable entries.</param>
/// <param name="Next">The arrival number for the next entry. Arrival numbers count the entries in the order in which they were stored.</param>
/// <param name="Bytes">The object's size in the store.</param>
/// <param name="Payloads">The sequence number of the last event in the payload stream.</param>
/// <param name="Frontier">The object's latest entries, or null if there are too many to store in the head.</param>
/// <param name="Mark">A random number by which a writer recognizes its own event.</param>
internal sealed record Head(long Epoch, long Entries, long Next, long Bytes, long Payloads, Position? Frontier, long Mark)
{
    internal static Head Of(long payloads) => new(0, 0, 0, 0, payloads, Position.Empty, 0);
}

/// <summary>The index data of one entry, with the sequence number of the event that holds its payload.</summary>
internal sealed class IndexRecord(long number, byte[] hash, byte[] payloadHash, byte[] prev, byte[] tags, long checksum, long payload) : IIndexRow
{
    public long Place => number;
    public ReadOnlySpan<byte> Hash => hash;
    public ReadOnlySpan<byte> PayloadHash => payloadHash;
    public ReadOnlySpan<byte> Prev => prev;
    public ReadOnlySpan<byte> Tags => tags;
    public long Checksum => checksum;
    public long Payload => payload;
}

/// <summary>Codec for the events of an object's index stream: <c>acquired-1</c>, <c>entries-1</c>, <c>condemned-1</c> and <c>dropped-1</c>.</summary>
/// <remarks>
/// Each event starts with the head and its checksum. In <c>entries-1</c>, index records follow.
/// Each has its own length and checksum (<see cref="RecordCodec"/>), so a damaged record does not affect the others.
/// In <c>condemned-1</c>, the arrival numbers of the quarantined records and a checksum follow.
/// A new format needs a new manifest, and must be readable one release before it is written.
/// </remarks>
internal static class IndexEvents
{
    internal const string Acquired = "acquired-1", Entries = "entries-1", Condemned = "condemned-1", Dropped = "dropped-1";

    internal static StoredEvent Write(
        ContentHash objectId,
        EventAddress place,
        Head head,
        IReadOnlyList<IndexRecord>? entries = null,
        IReadOnlyCollection<long>? condemned = null)
    {
        var to = new EventWriter().Put(head.Epoch).Put(head.Entries).Put(head.Next).Put(head.Bytes).Put(head.Payloads).Put(head.Mark)
            .Put(FrontierCodec.Write(objectId, head.Entries, head.Frontier)).PutChecksum(place);
        foreach (var row in entries ?? [])
        {
            byte[] record = new EventWriter()
                .Put(row.Place).Put(row.Payload).Put(row.Hash).Put(row.PayloadHash).Put(row.Prev).Put(row.Tags).Put(row.Checksum)
                .ToArray();
            to.Put(record);
        }
        if (condemned is null) return new(place.Manifest, to.ToArray());
        to.Put(condemned.Count);
        foreach (long number in condemned) to.Put(number);
        return new(place.Manifest, to.PutChecksum(place).ToArray());
    }

    /// <summary>Returns an event's head, or null if the head is damaged or the manifest is unknown.</summary>
    internal static Head? ReadHead(ContentHash objectId, string stream, SequencedEvent e) => ReadHead(objectId, stream, e, out _);

    private static Head? ReadHead(ContentHash objectId, string stream, SequencedEvent e, out int length)
    {
        var from = new EventReader(e.Bytes);
        long epoch = from.Number(), entries = from.Number(), next = from.Number(), bytes = from.Number(), payloads = from.Number(), mark = from.Number();
        var frontier = from.Bytes();
        bool isTrusted = from.ReadChecksumMatches(new(stream, e.Sequence, e.Manifest)) && FrontierCodec.TryRead(objectId, entries, frontier, out _);
        length = from.Position;
        if (!isTrusted || e.Manifest is not (Acquired or Entries or Condemned or Dropped)) return null;
        FrontierCodec.TryRead(objectId, entries, frontier, out var parsedFrontier);
        return new(epoch, entries, next, bytes, payloads, parsedFrontier, mark);
    }

    /// <summary>Parses one event of the index stream and applies it to an <see cref="IndexLog"/>.</summary>
    internal static void ReadInto(IndexLog log, string stream, SequencedEvent e)
    {
        var head = ReadHead(log.ObjectId, stream, e, out int length);
        log.ApplyHead(e, head);
        if (e.Manifest == Entries)
        {
            // The records start after the head. They can be read despite a damaged head, as long as the head's length field is intact.
            var from = new EventReader(e.Bytes.AsSpan(Math.Min(length, e.Bytes.Length)));
            while (!from.IsAtEnd && !from.Failed) if (ReadRecord(from.Bytes()) is { } record) log.Rows.Add(record);
        }
        if (e.Manifest == Condemned && head is not null)
        {
            var from = new EventReader(e.Bytes);
            from.Skip(length);
            var numbers = new List<long>();
            for (long remaining = from.Number(); remaining > 0 && !from.Failed; remaining--) numbers.Add(from.Number());
            if (from.ReadChecksumMatches(new(stream, e.Sequence, e.Manifest))) log.Quarantined.UnionWith(numbers);
        }
    }

    private static IndexRecord? ReadRecord(ReadOnlySpan<byte> bytes)
    {
        var from = new EventReader(bytes);
        long number = from.Number(), payload = from.Number();
        byte[] hash = from.Bytes().ToArray(), payloadHash = from.Bytes().ToArray(), prev = from.Bytes().ToArray(), tags = from.Bytes().ToArray();
        long checksum = from.Number();
        // Arrival numbers index an in-memory list, so an implausibly large number counts as damage.
        if (from.Failed || !from.IsAtEnd) return null;
        if (number is < 0 or >= RecordCodec.NumbersMax) return null;
        return new(number, hash, payloadHash, prev, tags, checksum, payload);
    }
}
