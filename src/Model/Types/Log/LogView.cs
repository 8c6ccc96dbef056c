using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Log;

/// <summary>The records of an append-only log at one version.</summary>
public sealed class LogView
{
    private readonly ReplicatedLog _log;
    private readonly Func<int, bool>? _isEffective;
    private List<int>? _records;

    internal LogView(ReplicatedLog log, DagVersion at, DagVersion from) => (_log, At, _isEffective) = (log, at, log.Counts(from));

    /// <summary>Number of records.</summary>
    public int Count => MissingCount + Records.Count;

    /// <summary>Returns all records in order.</summary>
    public IEnumerable<LogRecord> All() => Page(0, int.MaxValue);

    /// <summary>Returns up to <paramref name="take"/> records in order, starting at the index <paramref name="skip"/>.</summary>
    internal IEnumerable<LogRecord> Page(int skip, int take)
    {
        var records = Records;
        if (skip < MissingCount && take > 0) throw _log.Scope.PartialData!.NotHeldError($"record {skip}");
        for (int i = skip - MissingCount; i < records.Count && i - skip + MissingCount < take; i++) yield return _log.RecordOf(records[i]);
    }

    // The number of oldest records that are not stored here, because this replica holds only the end of the log. It is 0 for a full copy.
    private int MissingCount => _log.Scope.PartialData?.RecordsBefore ?? 0;

    internal DagVersion At { get; }

    internal bool Has(int record) => _log.Scope.Log.Includes(At, record) && (_isEffective is null || _isEffective(record));

    internal int IndexOf(int record)
    {
        var records = Records;
        if (ReferenceEquals(records, _log.Ordered)) return MissingCount + _log.RankOf(record);
        int at = records.BinarySearch(record, Comparer<int>.Create((one, other) => _log.RankOf(one).CompareTo(_log.RankOf(other))));
        return MissingCount + (at < 0 ? ~at : at);
    }

    // The entry numbers of this view's records, in order.
    // If the view is at the latest version and filters out no records, this is the log's own list instead of a copy.
    private List<int> Records
    {
        get
        {
            if (_records is not null) return _records;
            if (_isEffective is null && At.Tips.SequenceEqual(_log.Scope.Log.FrontierVersion.Tips)) return _log.Ordered;
            return _records = _log.Ordered.FindAll(Has);
        }
    }
}

/// <summary>One record of an append-only log.</summary>
/// <param name="Entry">The hash of the entry that appended the record.</param>
/// <param name="Author">The key id of the record's author, or null if it has no author.</param>
/// <param name="Value">The appended value.</param>
public sealed record LogRecord(ContentHash Entry, string? Author, Literal Value);

/// <summary>The difference of an append-only log between two versions.</summary>
/// <param name="Added">The records that only the end version contains, with their indices in that version.</param>
/// <param name="Removed">The records that only the start version contains, with their indices in that version.</param>
/// <param name="RevisionBound">A version whose entries have the same effect at the start and at the end. Only later entries were compared.</param>
public sealed record LogDelta(
    [property: JsonConverter(typeof(IndexedRecordsConverter))] IReadOnlyList<(int Index, LogRecord Record)> Added,
    [property: JsonConverter(typeof(IndexedRecordsConverter))] IReadOnlyList<(int Index, LogRecord Record)> Removed,
    DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added.Count + Removed.Count == 0;
}
