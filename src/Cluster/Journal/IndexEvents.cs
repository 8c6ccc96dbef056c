using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>
/// Summary of an object's stored state. Every event in the object's index stream begins with the current summary, so the last event alone gives the state.
/// </summary>
/// <param name="Epoch">The sequence number of the event by which a process last took ownership of the object. Only that process may write the object.</param>
/// <param name="Entries">The number of usable entries.</param>
/// <param name="Next">The arrival number for the next entry. Arrival numbers count the entries in the order in which they were stored.</param>
/// <param name="Bytes">The object's size in the store.</param>
/// <param name="Payloads">The sequence number of the last event in the stream that holds the object's payloads.</param>
/// <param name="Frontier">The object's latest entries, or null if there are too many to store in the summary.</param>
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
/// Each event starts with the object's summary (<c>Head</c>) and a checksum.
/// An <c>entries-1</c> event continues with one record for each new log entry.
/// Each record has its own length and checksum (<see cref="RecordCodec"/>), so a damaged record does not affect the others.
/// A <c>condemned-1</c> event continues with the numbers of the damaged records that readers must ignore, and a checksum.
/// A new format needs a new manifest name. Ship the code that reads it one release before the code that writes it.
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

    /// <summary>
    /// Returns the object summary (<c>Head</c>) at the start of an event. Returns null if the summary is damaged or the event's manifest is unknown.
    /// </summary>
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
            // The entry records follow the summary at the start of the event.
            // They can be read even if the summary is damaged, as long as its length can still be determined.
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
        // Return null for a damaged record. An implausibly large entry number counts as damage too, because the number is later used as an
        // index into an in-memory list.
        if (from.Failed || !from.IsAtEnd) return null;
        if (number is < 0 or >= RecordCodec.NumbersMax) return null;
        return new(number, hash, payloadHash, prev, tags, checksum, payload);
    }
}
