using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Imports CSV, JSON and spreadsheet files into objects, and exports objects as files.</summary>
public static class ObjectFiles
{
    /// <summary>Imports the rows of a file as the items of a map, the elements of a set or the records of a log.</summary>
    /// <remarks>Importing the same file again changes nothing. A file that would undo a change needs <see cref="ImportOptions.OldValues"/>.</remarks>
    /// <param name="target">The object to write to. A map is stored in an object of the record type, so for a map pass that object.</param>
    /// <param name="path">The path of a CSV, TSV, JSON or JSON Lines file, or of a workbook.</param>
    /// <param name="options">Options that decide how an ambiguous file is read.</param>
    /// <param name="progress">Receives the number of rows processed so far.</param>
    /// <param name="cancel">Stops the import between two writes.</param>
    /// <exception cref="ImportException">The file cannot be imported, or it needs an option. Nothing has been written.</exception>
    /// <exception cref="ImportStoppedException">The import was cancelled, or a write was refused. The exception's report counts the stored rows.</exception>
    public static Task<ImportReport> ImportAsync(
        this ObjectHandle target,
        string path,
        ImportOptions? options = null,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) =>
        ImportAsync(target, null, null, SourceFile.At(path), options ?? new(), progress, cancel);

    /// <summary>
    /// Imports each row of a file as an item of a map.
    /// See <see cref="ImportAsync(ObjectHandle, string, ImportOptions?, IProgress{int}?, CancellationToken)"/>.
    /// </summary>
    /// <remarks>
    /// Columns are matched to the JSON names of properties, ignoring case and spaces. A row that is not a valid <typeparamref name="T"/> is rejected.
    /// In a group, the rules judge each row alone, and <see cref="ImportReport.Problems"/> has the reason for each refused one.
    /// </remarks>
    public static async Task<ImportReport> ImportAsync<T>(
        this IReplicatedMap<T> target,
        string path,
        ImportOptions? options = null,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) where T : notnull
    {
        var handle = await HandleOfAsync(target, cancel).ConfigureAwait(false);
        var type = target is ReplicatedMap<T> map ? ItemType.Of(map.Format) : null;
        return await ImportAsync(handle, null, type, SourceFile.At(path), options ?? new(), progress, cancel).ConfigureAwait(false);
    }

    /// <summary>Imports each row of a file as an item of a map, and lets the app compute the properties that have no column.</summary>
    /// <remarks>
    /// <paramref name="complete"/> gets each new or changed item, and returns the item to store. A group's rules judge that one.
    /// If it throws, the import stops. For the other parameters,
    /// see <see cref="ImportAsync(ObjectHandle, string, ImportOptions?, IProgress{int}?, CancellationToken)"/>.
    /// </remarks>
    public static async Task<ImportReport> ImportAsync<T>(
        this IReplicatedMap<T> target,
        string path,
        ImportOptions? options,
        Func<T, T> complete,
        IProgress<int>? progress = null,
        CancellationToken cancel = default) where T : notnull
    {
        var type = ItemType.Of((target as ReplicatedMap<T>)?.Format ?? new(), ArgumentChecks.NotNull(complete));
        var handle = await HandleOfAsync(target, cancel).ConfigureAwait(false);
        return await ImportAsync(handle, null, type, SourceFile.At(path), options ?? new(), progress, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Imports each row of a file as a record of a log.
    /// See <see cref="ImportAsync(ObjectHandle, string, ImportOptions?, IProgress{int}?, CancellationToken)"/>.
    /// </summary>
    /// <remarks>
    /// Columns are matched to the JSON names of properties, ignoring case and spaces. A row that is not a valid <typeparamref name="T"/> is rejected.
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
    /// Exports the rows of a map, set, log or list to a file, or writes a text object unchanged.
    /// An existing file is replaced only after the export is complete.
    /// </summary>
    /// <returns>The number of rows, or the number of lines of a text object.</returns>
    /// <exception cref="HhsException">The object's type has neither rows nor text.</exception>
    /// <exception cref="IOException">The file cannot be written. A node's own files and SQLite databases are never replaced.</exception>
    public static Task<int> ExportAsync(this ObjectHandle source, string path, ExportOptions? options = null, CancellationToken cancel = default) =>
        ExportCheckedAsync(source, path, options, check: null, cancel);

    /// <summary>Exports to a file, and calls <paramref name="check"/> after the last row. If the check throws, no file is written or replaced.</summary>
    internal static async Task<int> ExportCheckedAsync(ObjectHandle source, string path, ExportOptions? options, Action? check, CancellationToken cancel)
    {
        var format = FormatOf(ArgumentChecks.NotNull(path), options);
        // CSV and TSV files get a byte order mark, because spreadsheets would otherwise read them in a legacy code page instead of UTF-8.
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: format is FileFormat.Csv or FileFormat.Tsv && source.TypeId != TextType.Id);
        var status = await source.StatusAsync(cancel).ConfigureAwait(false);
        return await AtomicFile.WriteAsync(path, isSecret: status.IsPrivate, async file =>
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

    /// <summary>Exports the items of a map to a file. See <see cref="ExportAsync(ObjectHandle, string, ExportOptions?, CancellationToken)"/>.</summary>
    public static async Task<int> ExportAsync<T>(
        this IReplicatedMap<T> source,
        string path,
        ExportOptions? options = null,
        CancellationToken cancel = default) where T : notnull =>
        await (await HandleOfAsync(source, cancel).ConfigureAwait(false)).ExportAsync(path, options, cancel).ConfigureAwait(false);

    /// <summary>Exports the records of a log to a file. See <see cref="ExportAsync(ObjectHandle, string, ExportOptions?, CancellationToken)"/>.</summary>
    public static async Task<int> ExportAsync<T>(
        this IReplicatedLog<T> source,
        string path,
        ExportOptions? options = null,
        CancellationToken cancel = default) where T : notnull =>
        await (await source.LogAsync(cancel).ConfigureAwait(false)).Object.ExportAsync(path, options, cancel).ConfigureAwait(false);

    /// <summary>Exports the rows of a map, set, log or list to a text writer, or writes a text object unchanged.</summary>
    /// <returns>The number of rows, or the number of lines of a text object.</returns>
    /// <exception cref="HhsException">The object's type has neither rows nor text.</exception>
    public static async Task<int> ExportAsync(this ObjectHandle source, TextWriter to, ExportOptions? options = null, CancellationToken cancel = default)
    {
        options ??= new();
        if (options.FinalOnly) source = GroupMapHandle.FinalItemsOf(source);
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

    private static async Task<ObjectHandle> HandleOfAsync<T>(IReplicatedMap<T> map, CancellationToken cancel) where T : notnull => map is GroupMap<T> ofGroup
        ? await ofGroup.Stored.OpenAsync(cancel).ConfigureAwait(false)
        : (await map.RecordAsync(cancel).ConfigureAwait(false)).Object;

    private static char SeparatorOf(ExportOptions options, char decimalMark)
    {
        if (options.Separator is { } requested) return requested;
        if (options.Format == FileFormat.Tsv) return '\t';
        return decimalMark == ',' ? ';' : ',';
    }

    private static async Task<int> WriteTextAsync(TextHandle source, TextWriter to, CancellationToken cancel)
    {
        string text = await source.TextAsync(cancel: cancel).ConfigureAwait(false);
        await to.WriteAsync(text.AsMemory(), cancel).ConfigureAwait(false);
        return text.Count('\n') + (text.Length == 0 || text[^1] == '\n' ? 0 : 1);
    }

    /// <summary>Returns the short name of an object's type, for use in messages.</summary>
    internal static string KindOf(ObjectHandle of) => TypeRegistry.BuiltIn.Describe(of.TypeId)?.ShortName ?? Reject.Excerpt(of.TypeId);

    private static FileFormat FormatOf(string path, ExportOptions? options) => options?.Format ?? Path.GetExtension(path).ToUpperInvariant() switch
    {
        ".JSON" => FileFormat.Json,
        ".JSONL" or ".NDJSON" => FileFormat.Jsonl,
        ".TSV" or ".TAB" => FileFormat.Tsv,
        ".XLSX" => FileFormat.Xlsx,
        _ => FileFormat.Csv,
    };

    /// <summary>Imports the rows of a file. All public overloads call this method.</summary>
    /// <remarks>
    /// If <paramref name="target"/> is null, <paramref name="createMap"/> creates a map after the file has passed its checks.
    /// <paramref name="type"/> is the app's item type, or null if that is unknown.
    /// </remarks>
    internal static Task<ImportReport> ImportAsync(
        ObjectHandle? target,
        Func<Task<ObjectHandle>>? createMap,
        ItemType? type,
        SourceFile file,
        ImportOptions options,
        IProgress<int>? progress,
        CancellationToken cancel) => Task.Run(async () =>
    {
        var groupMap = target is null ? null : await GroupMapHandle.FindAsync(target, cancel).ConfigureAwait(false);
        if (groupMap is not null) type = ItemType.Of(groupMap.Fields, type);
        RowWriter writer = target?.TypeId switch
        {
            _ when groupMap is not null => new GroupMapWriter(groupMap, type!, options),
            null or RecordType.Id => new MapWriter(target, type, options),
            GrowSetType.Id or SetType.Id or NativeSetType.Id => new SetWriter(target, options),
            LogType.Id => new LogWriter(target, type, options.Name ?? file.Name, options),
            _ => throw new HhsException(new(RejectCode.InvalidOperation, $"rows go into a map, a set or a log, and not into a {KindOf(target!)}")),
        };
        var source = file.Scan(options, writer.ValueName, cancel, type is null ? null : type.KindOf);
        await writer.BeginAsync(source, cancel).ConfigureAwait(false);
        if (target is null && !options.DryRun) ((MapWriter)writer).Map = await createMap!().ConfigureAwait(false);
        int count = 0;
        try
        {
            foreach (var rows in source.Rows().Chunk(RowWriter.RowsPerBatch))
            {
                cancel.ThrowIfCancellationRequested();
                await writer.ImportAsync(rows, cancel).ConfigureAwait(false);
                progress?.Report(count += rows.Length);
            }
            await writer.Writes.WaitForAllAsync().ConfigureAwait(false);
        }
        catch (Exception cause)   // Catch every exception, because the caller always needs the report of which rows were stored.
        {
            await writer.Writes.DrainAsync(PendingWritesTimeout).ConfigureAwait(false);
            throw new ImportStoppedException(writer.Report(source), cause);
        }
        return writer.Report(source);
    }, cancel);

    private static readonly TimeSpan PendingWritesTimeout = TimeSpan.FromSeconds(4);
}
