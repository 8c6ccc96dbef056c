using Hhs.Model.Types.Log;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a log.</summary>
public static class LogMessages
{
    /// <summary>Appends a record.</summary>
    public sealed record Append(Literal Value) : ObjectCommand<ReplicatedLog>
    {
        internal override Literal.Map PayloadFor(ReplicatedLog target, DagVersion at) => LogPayloads.Append(Value);
    }

    /// <summary>Queries a page of records, in order. Returns a list of <see cref="LogRecord"/>.</summary>
    public sealed record GetRecords(int Skip, int Take) : ObjectQuery<ReplicatedLog>
    {
        internal override object AnswerFor(ReplicatedLog target, DagVersion at) => target.View(at).Page(Skip, Take).ToArray();
    }

    /// <summary>Queries all records on this device. A partial copy may lack the earliest records. Returns <see cref="HeldRecords"/>.</summary>
    internal sealed record GetHeld : ObjectQuery<ReplicatedLog>
    {
        internal override object AnswerFor(ReplicatedLog target, DagVersion at)
        {
            int before = target.Scope.PartialData?.RecordsBefore ?? 0;
            return new HeldRecords(before, target.View(at).Page(before, int.MaxValue).ToArray());
        }
    }

    /// <summary>Consecutive records of a log, and the number of records before them.</summary>
    internal sealed record HeldRecords(int Before, IReadOnlyList<LogRecord> Records);

    /// <summary>Queries the number of records. Returns an <see cref="int"/>.</summary>
    public sealed record GetCount : ObjectQuery<ReplicatedLog>
    {
        internal override object AnswerFor(ReplicatedLog target, DagVersion at) => target.View(at).Count;
    }
}
