using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>All records of an object's index stream, before their checksums are verified.</summary>
internal sealed class IndexLog(ContentHash objectId, long payloads)
{
    private static readonly Dictionary<long, string> NoKnownDamage = [];

    internal ContentHash ObjectId => objectId;

    /// <summary>The sequence number of the last event, or 0 if the stream never had an event.</summary>
    internal long LastSequence { get; set; }

    /// <summary>The object's summary, taken from the last event in which the summary is not damaged.</summary>
    internal Head Head { get; private set; } = Head.Of(payloads);

    /// <summary>
    /// True if <see cref="Head"/> is up to date. False if the summary in the last event is damaged, so that <c>Head</c> comes from an earlier event.
    /// </summary>
    internal bool IsTrusted { get; private set; } = true;

    internal List<IndexRecord> Rows { get; } = [];

    internal HashSet<long> Quarantined { get; } = [];

    internal void ApplyHead(SequencedEvent e, Head? head)
    {
        IsTrusted = head is not null;
        Head = head ?? Head;
        if (e.Manifest != IndexEvents.Dropped || head is null) return;
        Rows.Clear();
        Quarantined.Clear();
    }

    internal IEnumerable<IndexRecord> Usable => Rows.Where(row => !Quarantined.Contains(row.Place));

    /// <summary>Creates a scan that yields the intact records and collects the damaged ones.</summary>
    internal IndexScan Scan(IReadOnlyDictionary<long, string>? damaged = null) =>
        new(objectId, new(Head.Entries, Math.Max(Head.Next, Rows.Count == 0 ? 0 : Rows[^1].Place + 1), IsTrusted, Head.Frontier), damaged ?? NoKnownDamage);
}
