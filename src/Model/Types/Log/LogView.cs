using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Log;

/// <summary>A log at a version.</summary>
public sealed class LogView
{
    private readonly ReplicatedLog _log;
    private readonly Func<int, bool>? _counts;
    private List<int>? _records;

    internal LogView(ReplicatedLog log, DagVersion at, DagVersion from) => (_log, At, _counts) = (log, at, log.Counts(from));

    /// <summary>Number of records.</summary>
    public int Count => Missing + Records.Count;

    /// <summary>The records in order.</summary>
    public IEnumerable<LogRecord> All() => Page(0, int.MaxValue);

    /// <summary>A part of the records.</summary>
    public IEnumerable<LogRecord> Page(int skip, int take)
    {
        var records = Records;
        if (skip < Missing && take > 0) throw _log.Scope.Held!.Missing($"record {skip}");
        for (int i = skip - Missing; i < records.Count && i - skip + Missing < take; i++) yield return _log.RecordOf(records[i]);
    }

    // Of a part of a log the first records are not here.
    private int Missing => _log.Scope.Held?.RecordsBefore ?? 0;

    internal DagVersion At { get; }

    internal bool Has(int record) => _log.Scope.Log.Includes(At, record) && (_counts is null || _counts(record));

    internal int IndexOf(int record)
    {
        var records = Records;
        if (ReferenceEquals(records, _log.Ordered)) return Missing + _log.RankOf(record);
        int at = records.BinarySearch(record, Comparer<int>.Create((one, other) => _log.RankOf(one).CompareTo(_log.RankOf(other))));
        return Missing + (at < 0 ? ~at : at);
    }

    // The frontier's own list where everything in it counts: then nothing is copied.
    private List<int> Records
    {
        get
        {
            if (_records is not null) return _records;
            if (_counts is null && At.Tips.SequenceEqual(_log.Scope.Log.FrontierVersion.Tips)) return _log.Ordered;
            return _records = _log.Ordered.FindAll(Has);
        }
    }
}

/// <summary>One record of a log.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Author">Key id of its author; null without one.</param>
/// <param name="Value">What it says.</param>
public sealed record LogRecord(ContentHash Entry, string? Author, Literal Value);

/// <summary>Difference of a log between two versions.</summary>
/// <param name="Added">Records that only the end has, with their index there.</param>
/// <param name="Removed">Records that only the start has, with their index there.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record LogDelta(
    [property: JsonConverter(typeof(IndexedRecordsConverter))] IReadOnlyList<(int Index, LogRecord Record)> Added,
    [property: JsonConverter(typeof(IndexedRecordsConverter))] IReadOnlyList<(int Index, LogRecord Record)> Removed,
    DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added.Count + Removed.Count == 0;
}
