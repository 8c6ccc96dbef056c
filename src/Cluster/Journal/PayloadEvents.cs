using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>Codec for the events that hold the payloads (contents) of an object's log entries.</summary>
/// <remarks>
/// Payloads have their own event stream, so that they can be read on demand. The entries' headers, in contrast, are all read when the object is opened.
/// For each payload, a <c>payloads-1</c> event holds the entry's number, the checksum (<see cref="RecordCodec.PayloadChecksum"/>), the
/// length and the JSON text.
/// </remarks>
internal static class PayloadEvents
{
    internal const string Payloads = "payloads-1";

    /// <summary>
    /// Payloads are grouped into one event until the event reaches this size in bytes. The size is small, because reading one payload reads its whole event.
    /// </summary>
    internal const int GroupBytes = 16 << 10;

    internal static void Add(EventWriter to, long number, byte[] hash, ReadOnlySpan<byte> body) =>
        to.Put(number).Put(RecordCodec.PayloadChecksum(number, hash, body)).Put(body);

    /// <summary>
    /// Returns the payloads in an event, keyed by the number of their entry in the object's log.
    /// Parsing stops at the first payload that is cut off or has an invalid length.
    /// </summary>
    internal static Dictionary<long, (long Checksum, byte[] Body)> Read(SequencedEvent e)
    {
        var found = new Dictionary<long, (long, byte[])>();
        if (e.Manifest != Payloads) return found;
        var from = new EventReader(e.Bytes);
        while (!from.IsAtEnd)
        {
            long number = from.Number(), checksum = from.Number();
            byte[] body = from.Bytes().ToArray();
            if (from.Failed) break;
            found[number] = (checksum, body);
        }
        return found;
    }
}
