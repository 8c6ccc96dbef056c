using Hhs.Model.Types.Log;

namespace Hhs.Model.Json.Converters;

/// <summary>JSON converter for a list of log records with their indices.</summary>
public sealed class IndexedRecordsConverter : TuplesConverter<(int Index, LogRecord Record)>
{
    /// <inheritdoc/>
    protected override Literal.Map ToMap((int Index, LogRecord Record) tuple, FieldNames names)
    {
        var record = Literal.Map.Of((names[nameof(LogRecord.Entry)], tuple.Record.Entry.ToString()), (names[nameof(LogRecord.Value)], tuple.Record.Value));
        if (tuple.Record.Author is { } author) record = record.With(names[nameof(LogRecord.Author)], author);
        return Literal.Map.Of((names[nameof(tuple.Index)], tuple.Index), (names[nameof(tuple.Record)], record));
    }

    /// <inheritdoc/>
    protected override (int Index, LogRecord Record) FromMap(Literal.Map map, FieldNames names)
    {
        var record = names.Get<Literal.Map>(map, "Record");
        return (names.Whole(map, "Index"), new(
            names.Hash(record, nameof(LogRecord.Entry)),
            (names.Find(record, nameof(LogRecord.Author)) as Literal.String)?.Value,
            names.Get<Literal>(record, nameof(LogRecord.Value))));
    }
}
