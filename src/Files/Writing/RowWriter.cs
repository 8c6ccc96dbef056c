using System.Globalization;
using Hhs.Files.Reading;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Files.Writing;

/// <summary>Writer of rows into an object of one kind: only what is not there yet.</summary>
internal abstract class RowWriter(ImportOptions options)
{
    /// <summary>What somebody has decided.</summary>
    protected ImportOptions Options { get; } = options;

    private readonly List<ImportProblem> _problems = [];
    private readonly List<Literal> _first = [];
    private int _added, _changed, _unchanged, _notTaken, _respelled, _respelledLine;

    /// <summary>What the only column of the object's export is called; null for a map.</summary>
    public abstract string? ValueName { get; }

    /// <summary>The writes under way.</summary>
    public Writes Writes { get; } = new();

    /// <summary>What is done before the first row.</summary>
    public abstract Task BeginAsync(IImportSource source, CancellationToken cancel);

    /// <summary>Takes some rows.</summary>
    public abstract Task TakeAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel);

    /// <summary>What has been done so far.</summary>
    public ImportReport Report(IImportSource source) => new()
    {
        Added = _added,
        Changed = _changed,
        Unchanged = _unchanged,
        NotTaken = _notTaken,
        Problems = _problems,
        First = _first,
        Line = Writes.Line,
        Columns = source.Columns,
        Notes = [.. source.Notes, .. Notes, .. ((string?[])[Respelled, Doubt]).OfType<string>()],
    };

    /// <summary>Decisions about the columns, a sentence each.</summary>
    protected List<string> Notes { get; } = [];

    /// <summary>The names of a file's columns; of JSON, those in its first row.</summary>
    protected static string[] ColumnsOf(IImportSource source) => source.Columns.Count > 0 ? [.. source.Columns.Select(column => column.Name)]
        : [.. source.Rows().FirstOrDefault(row => row.Fields is not null)?.Fields!.Select(field => field.Key) ?? []];

    private string? Respelled => _respelled == 0 ? null : string.Create(CultureInfo.InvariantCulture,
        $"{_respelled} of the rows are stored in another spelling, and are not added again: the first is in line {_respelledLine}");

    /// <summary>What may be wrong with the rows that were taken; null for nothing.</summary>
    protected virtual string? Doubt => null;

    /// <summary>A row cannot be taken.</summary>
    protected void Refuse(int line, string why)
    {
        _notTaken++;
        if (_problems.Count < ProblemsMax) _problems.Add(new(line, why));
    }

    /// <summary>A row is there already.</summary>
    protected void Keep() => _unchanged++;

    /// <summary>A row is there already, but with a text for one of its numbers, or the like.</summary>
    protected void KeepRespelled(int line)
    {
        if (_respelled++ == 0) _respelledLine = line;
        Keep();
    }

    /// <summary>Writes a row or several by one operation, unless it is only asked what would be.</summary>
    protected Task WriteAsync(Func<Task> write, int line, int added, int changed = 0)
    {
        if (!Options.DryRun) return Writes.AddAsync(write(), line, Count);
        Count();
        return Task.CompletedTask;

        void Count() => (_added, _changed) = (_added + added, _changed + changed);
    }

    /// <summary>Keeps the first rows, to show them.</summary>
    protected void Show(Func<Literal> row)
    {
        if (_first.Count < FirstMax) _first.Add(row());
    }

    /// <summary>Why a value cannot be kept; null if it can.</summary>
    protected static string? WhyNot(Literal value) => PayloadValue.IsSmall(value) ? null : $"it has more than {PayloadValue.BytesMax} bytes";

    /// <summary>How many operations are asked for together: each question costs more than an operation.</summary>
    protected const int OperationsAtOnce = 128;

    private const int ProblemsMax = 100;
    private const int FirstMax = 5;
}
