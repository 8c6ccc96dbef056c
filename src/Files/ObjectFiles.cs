using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Files.Exporting;
using Hhs.Files.Reading;
using Hhs.Files.Writing;
using Hhs.Model;
using Hhs.Model.Types;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Files;

/// <summary>Files that people have, into objects and out of them again.</summary>
public static class ObjectFiles
{
    /// <summary>Puts the rows of a file into a map, a set or a log: a row becomes an item, an element or a record.</summary>
    /// <remarks>The same file again changes nothing.</remarks>
    /// <param name="target">The object; of a map, the record under it.</param>
    /// <param name="path">CSV, TSV, JSON, JSON Lines or a workbook.</param>
    /// <param name="options">What decides where the file can be read in more than one way.</param>
    /// <param name="progress">Told how many rows have been taken up.</param>
    /// <param name="cancel">Stops it between two writes.</param>
    /// <exception cref="ImportException">The file cannot be taken, or not without an option. Nothing is written.</exception>
    /// <exception cref="ImportStoppedException">It was cancelled, or a write was refused. What is stored is in its report.</exception>
    public static Task<ImportReport> ImportAsync(
        this ObjectHandle target,
        string path,
        ImportOptions? options = null,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) =>
        ImportAsync(target, null, null, SourceFile.At(path), options ?? new(), progress, cancel);

    /// <summary>
    /// Puts the rows of a file into a map, one item each:
    /// see <see cref="ImportAsync(ObjectHandle, string, ImportOptions?, IProgress{int}?, CancellationToken)"/>.
    /// </summary>
    /// <remarks>
    /// Columns are properties by their names in JSON, whatever their case and blanks. A row that is no <typeparamref name="T"/> is not taken.
    /// </remarks>
    public static async Task<ImportReport> ImportAsync<T>(
        this IReplicatedMap<T> target,
        string path,
        ImportOptions? options = null,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) where T : notnull
    {
        var record = await target.RecordAsync(cancel).ConfigureAwait(false);
        var type = target is ReplicatedMap<T> map ? ItemType.Of(map.Format) : null;
        return await ImportAsync(record.Object, null, type, SourceFile.At(path), options ?? new(), progress, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Puts the rows of a file into a log, one record each:
    /// see <see cref="ImportAsync(ObjectHandle, string, ImportOptions?, IProgress{int}?, CancellationToken)"/>.
    /// </summary>
    /// <remarks>
    /// Columns are properties by their names in JSON, whatever their case and blanks. A row that is no <typeparamref name="T"/> is not taken.
    /// </remarks>
    public static async Task<ImportReport> ImportAsync<T>(
        this IReplicatedLog<T> target,
        string path,
        ImportOptions? options = null,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) where T : notnull
    {
        var handle = await target.LogAsync(cancel).ConfigureAwait(false);
        var type = target is ReplicatedLog<T> log ? ItemType.Of(log.Format) : null;
        return await ImportAsync(handle.Object, null, type, SourceFile.At(path), options ?? new(), progress, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Writes what a map, a set, a log or a list holds into a file. A text is written as it is.
    /// Once it is complete, the file takes the place of one that is there.
    /// </summary>
    /// <returns>How many rows it has, or lines.</returns>
    /// <exception cref="HhsException">The object has neither.</exception>
    /// <exception cref="IOException">The file cannot be written. A node's own files and SQLite databases are never replaced.</exception>
    public static Task<int> ExportAsync(this ObjectHandle source, string path, ExportOptions? options = null, CancellationToken cancel = default) =>
        ExportCheckedAsync(source, path, options, check: null, cancel);

    /// <summary>The same with a check when the draft is complete. If the check throws, no file is written or replaced.</summary>
    internal static async Task<int> ExportCheckedAsync(ObjectHandle source, string path, ExportOptions? options, Action? check, CancellationToken cancel)
    {
        var format = FormatOf(Given.NotNull(path), options);
        // Spreadsheets take a text without a mark for one of another century.
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: format is FileFormat.Csv or FileFormat.Tsv && source.TypeId != TextType.Id);
        var status = await source.StatusAsync(cancel).ConfigureAwait(false);
        return await WholeFile.WriteAsync(path, isSecret: status.IsPrivate, async file =>
        {
            var text = new StreamWriter(file, encoding);
            await using (text.ConfigureAwait(false))
            {
                int rows = await ExportAsync(source, text, (options ?? new()) with { Format = format }, cancel).ConfigureAwait(false);
                check?.Invoke();
                return rows;
            }
        }).ConfigureAwait(false);
    }

    /// <summary>Writes the items of a map into a file: see <see cref="ExportAsync(ObjectHandle, string, ExportOptions?, CancellationToken)"/>.</summary>
    public static async Task<int> ExportAsync<T>(
        this IReplicatedMap<T> source,
        string path,
        ExportOptions? options = null,
        CancellationToken cancel = default) where T : notnull =>
        await (await source.RecordAsync(cancel).ConfigureAwait(false)).Object.ExportAsync(path, options, cancel).ConfigureAwait(false);

    /// <summary>Writes the records of a log into a file: see <see cref="ExportAsync(ObjectHandle, string, ExportOptions?, CancellationToken)"/>.</summary>
    public static async Task<int> ExportAsync<T>(
        this IReplicatedLog<T> source,
        string path,
        ExportOptions? options = null,
        CancellationToken cancel = default) where T : notnull =>
        await (await source.LogAsync(cancel).ConfigureAwait(false)).Object.ExportAsync(path, options, cancel).ConfigureAwait(false);

    /// <summary>Writes what a map, a set, a log or a list holds as text, and a text as it is.</summary>
    /// <returns>How many rows there are, or lines.</returns>
    /// <exception cref="HhsException">The object has neither.</exception>
    public static async Task<int> ExportAsync(this ObjectHandle source, TextWriter to, ExportOptions? options = null, CancellationToken cancel = default)
    {
        options ??= new();
        if (source.TypeId == TextType.Id) return await WriteTextAsync(new(source), to, cancel).ConfigureAwait(false);
        var rows = await ExportRows.OfAsync(source, cancel).ConfigureAwait(false);
        char mark = options.Decimal == DecimalMark.Comma ? ',' : '.';
        return options.Format switch
        {
            FileFormat.Json or FileFormat.Jsonl => await JsonExport.WriteAsync(rows, options.Format == FileFormat.Jsonl, to, cancel).ConfigureAwait(false),
            FileFormat.Xlsx => throw new ArgumentException("workbooks are only read: write CSV, which spreadsheets open", nameof(options)),
            _ => await new CsvExport(rows, SeparatorOf(options, mark), mark).WriteAsync(to, cancel).ConfigureAwait(false),
        };
    }

    private static char SeparatorOf(ExportOptions options, char decimalMark)
    {
        if (options.Separator is { } asked) return asked;
        if (options.Format == FileFormat.Tsv) return '\t';
        return decimalMark == ',' ? ';' : ',';
    }

    private static async Task<int> WriteTextAsync(TextHandle source, TextWriter to, CancellationToken cancel)
    {
        string text = await source.TextAsync(cancel: cancel).ConfigureAwait(false);
        await to.WriteAsync(text.AsMemory(), cancel).ConfigureAwait(false);
        return text.Count('\n') + (text.Length == 0 || text[^1] == '\n' ? 0 : 1);
    }

    /// <summary>What people call an object of its type.</summary>
    internal static string KindOf(ObjectHandle of) => TypeRegistry.BuiltIn.Describe(of.TypeId)?.ShortName ?? Reject.Excerpt(of.TypeId);

    private static FileFormat FormatOf(string path, ExportOptions? options) => options?.Format ?? Path.GetExtension(path).ToUpperInvariant() switch
    {
        ".JSON" => FileFormat.Json,
        ".JSONL" or ".NDJSON" => FileFormat.Jsonl,
        ".TSV" or ".TAB" => FileFormat.Tsv,
        ".XLSX" => FileFormat.Xlsx,
        _ => FileFormat.Csv,
    };

    /// <summary>The same for a map that is made once the file has turned out to be one that can be taken, or whose items are of a known type.</summary>
    internal static Task<ImportReport> ImportAsync(
        ObjectHandle? target,
        Func<Task<ObjectHandle>>? make,
        ItemType? type,
        SourceFile file,
        ImportOptions options,
        IProgress<int>? progress,
        CancellationToken cancel) => Task.Run(async () =>
    {
        RowWriter writer = target?.TypeId switch
        {
            null or RecordType.Id => new MapWriter(target, type, options),
            GrowSetType.Id or SetType.Id or NativeSetType.Id => new SetWriter(target, options),
            LogType.Id => new LogWriter(target, type, options.Name ?? file.Name, options),
            _ => throw new HhsException(new(RejectCode.InvalidOperation, $"rows go into a map, a set or a log, and not into a {KindOf(target)}")),
        };
        var source = file.Look(options, writer.ValueName, cancel, type is null ? null : type.KindOf);
        await writer.BeginAsync(source, cancel).ConfigureAwait(false);
        if (target is null && !options.DryRun) ((MapWriter)writer).Map = await make!().ConfigureAwait(false);
        int count = 0;
        try
        {
            foreach (var rows in source.Rows().Chunk(RowsAtOnce))
            {
                cancel.ThrowIfCancellationRequested();
                await writer.TakeAsync(rows, cancel).ConfigureAwait(false);
                progress?.Report(count += rows.Length);
            }
            await writer.Writes.EndAllAsync().ConfigureAwait(false);
        }
        catch (Exception cause)   // whatever it is, somebody has to know what is stored
        {
            await writer.Writes.SettleAsync(LastWrites).ConfigureAwait(false);
            throw new ImportStoppedException(writer.Report(source), cause);
        }
        return writer.Report(source);
    }, cancel);

    private const int RowsAtOnce = 1024;
    private static readonly TimeSpan LastWrites = TimeSpan.FromSeconds(4);
}
