using Hhs.Actors.Journal;

namespace Hhs.Cluster.Journal;

/// <summary>Codec for the events of an object's payload stream.</summary>
/// <remarks>
/// The index stream is read completely when the object is opened, but payloads are read on demand.
/// For each payload, a <c>payloads-1</c> event holds the arrival number, the checksum (<see cref="RecordCodec.PayloadChecksum"/>), the
/// length and the JSON text.
/// </remarks>
internal static class PayloadEvents
{
    internal const string Payloads = "payloads-1";

    /// <summary>Payloads are grouped into one event until it reaches this size in bytes. Reading one payload reads its whole event.</summary>
    internal const int GroupBytes = 16 << 10;

    internal static void Add(EventWriter to, long number, byte[] hash, ReadOnlySpan<byte> body) =>
        to.Put(number).Put(RecordCodec.PayloadChecksum(number, hash, body)).Put(body);

    /// <summary>Returns an event's payloads by arrival number. Parsing stops at the first payload whose framing is damaged.</summary>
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
