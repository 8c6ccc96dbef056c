using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Files.Reading;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;

namespace Hhs.Files.Writing;

/// <summary>Imports rows as the records of a log.</summary>
/// <remarks>
/// A log may contain equal records, so an equal stored record does not prove that a row was already imported.
/// Instead, each write carries an id in its nonce field. The id is derived from the import's name, the row's content, and the number of equal rows before it.
/// A repeated import, on any device, computes the same ids and skips those rows.
/// A row whose id is not found may still be stored with other types, such as the string "12" for the number 12.
/// </remarks>
internal sealed class LogWriter(ObjectHandle log, ItemType? type, string name, ImportOptions options) : RowWriter(options)
{
    private readonly string _noncePrefix = CanonicalJson.Hash(new Literal.Array(log.Id.ToString(), "import", name)).ToString()[..NoncePrefixLength];
    private readonly PropertyNames _names = new();
    private readonly HashSet<ulong> _stored = [], _byOthers = [];
    private readonly Dictionary<ulong, uint> _occurrences = [];
    private readonly StoredRows _storedRows = new(options), _rowsByOthers = new(options);
    private int _duplicates;

    /// <summary>The name of the only column of a log's export.</summary>
    public const string RecordColumn = "record";

    /// <inheritdoc/>
    public override string? ValueName => RecordColumn;

    /// <inheritdoc/>
    public override async Task BeginAsync(IImportSource source, CancellationToken cancel)
    {
        foreach (string property in type?.Properties ?? []) _names.Add(property);
        if (HasProperties) Notes.AddRange(_names.Assign(ColumnsOf(source), (_, _) => true));
        await foreach (var (record, isOwn, _) in ImportedAsync(cancel).ConfigureAwait(false)) (isOwn ? _stored : _byOthers).Add(record);
        if (_stored.Count + _byOthers.Count > 0) await FindRespelledAsync(source, cancel).ConfigureAwait(false);
    }

    private bool HasProperties => type is { Properties.Count: > 0 };

    private async IAsyncEnumerable<(ulong Record, bool IsOwn, Literal? Value)> ImportedAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        // Earlier imports are recognized by ids in their log entries.
        // If the target is nested in another object, those entries belong to the outermost (root) object.
        // If that object is end-to-end encrypted, the entries must be decrypted first.
        var root = new ObjectHandle(log.Host, log.Root);
        bool isPrivate = (await root.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate;
        await foreach (var page in root.LogAsync(cancel).Chunk(PageEntries).WithCancellation(cancel).ConfigureAwait(false))
        {
            var payloads = !isPrivate ? [.. page.Select(entry => entry.Payload)]
                : await root.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations([.. page.Select(entry => entry.Hash)]), null, cancel)
                    .ConfigureAwait(false);
            foreach (var payload in payloads.OfType<Literal.Map>())
            {
                if (payload.Text(GuardedObject.Nonce) is { Length: NoncePrefixLength + 16 } nonce
                    && ulong.TryParse(nonce.AsSpan(NoncePrefixLength), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong record))
                    yield return (record, nonce.StartsWith(_noncePrefix, StringComparison.Ordinal), Appended(payload));
            }
        }
    }

    // Returns the value that an operation appends to the target log.
    // Returns null for an operation on another object, which occurs if several logs are nested in one parent and share its entries.
    private Literal? Appended(Literal.Map payload)
    {
        string owner = log.Root.ToString();
        while (payload["updatePayload"] is Literal.Map inner) (owner, payload) = (payload.Text("elementHash") ?? "", inner);
        return owner == log.Id.ToString() ? payload["value"] : null;
    }

    // Loads the stored records that may be rows of this file with other types, such as the string "12" for the number 12.
    // A log can be long, so only likely candidates are loaded.
    // A candidate's import id matches no row of the file, but its type-independent hash matches a row that seems new.
    private async Task FindRespelledAsync(IImportSource source, CancellationToken cancel)
    {
        HashSet<ulong> found = [];
        HashSet<int> wantedHashes = [];
        foreach (var row in source.Rows().Select(WithPropertyNames))
        {
            cancel.ThrowIfCancellationRequested();
            if (ValueOf(row) is not { } value) continue;
            ulong record = NextRecordId(value);
            found.Add(record);
            if (!_stored.Contains(record)) wantedHashes.UnionWith(_storedRows.HashesOf(row, value));
        }
        _occurrences.Clear();
        if (wantedHashes.Count == 0) return;
        HashSet<(ulong, bool)> loaded = [];   // Load each record only once. The log can hold a record twice if two devices imported it concurrently.
        await foreach (var (record, isOwn, value) in ImportedAsync(cancel).ConfigureAwait(false))
        {
            if (value is null || found.Contains(record) || !wantedHashes.Contains(_storedRows.HashOf(value))) continue;
            if (loaded.Add((record, isOwn))) (isOwn ? _storedRows : _rowsByOthers).Add(value);
        }
    }

    private ImportRow WithPropertyNames(ImportRow row) =>
        HasProperties && row.Fields is { } fields ? row with { Fields = [.. fields.Select(f => KeyValuePair.Create(_names.Of(f.Key), f.Value))] } : row;

    private Literal? ValueOf(ImportRow row) => HasProperties && row.Fields is { } fields
        ? Literal.Map.FromPairs([.. fields.Where(f => f.Value is not null).Select(f => KeyValuePair.Create(f.Key, f.Value!))]) : row.AsValue;

    /// <inheritdoc/>
    public override async Task ImportAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel)
    {
        var records = new List<(int Line, IObjectCommand Append)>();
        foreach (var row in rows.Select(WithPropertyNames))
        {
            var value = ValueOf(row);
            if ((value is null ? row.Problem ?? "it is empty" : SizeError(value) ?? type?.Validate(value)) is { } why)
            {
                RejectRow(row.Line, why);
                continue;
            }
            AddToPreview(() => value!);
            ulong record = NextRecordId(value!);
            if (_stored.Contains(record)) CountUnchanged();
            else if (_storedRows.TryMatch(row, value!)) CountRespelled(row.Line);
            else if (_storedRows.TryMatchUnsigned(row)) RejectRow(row.Line, StoredRows.UnsignedReason);
            else
            {
                if (_byOthers.Contains(record) || _rowsByOthers.TryMatch(row, value!)) _duplicates++;
                string nonce = string.Create(CultureInfo.InvariantCulture, $"{_noncePrefix}{record:x16}");
                records.Add((row.Line, new ObjectMessages.Marked(nonce, new LogMessages.Append(value!))));
            }
        }
        foreach (var batch in records.Chunk(OperationsPerRequest))
            await WriteAsync(() => log.ApplyAllAsync([.. batch.Select(r => r.Append)]), batch[^1].Line, batch.Length).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// The warning is about rows that an import under another name has already added.
    /// Files such as bank statements often overlap, and a duplicate record cannot be removed from a log.
    /// </remarks>
    protected override string? Warning => _duplicates == 0 ? null : string.Create(
        CultureInfo.InvariantCulture, $"an import with another name already added {_duplicates} of these rows: import overlapping files under one name");

    private ulong NextRecordId(Literal value)
    {
        Span<byte> bytes = stackalloc byte[ContentHash.SizeBytes];
        CanonicalJson.Hash(value).CopyTo(bytes);
        ulong content = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        uint before = _occurrences.GetValueOrDefault(content);
        _occurrences[content] = before + 1;
        return content + before;
    }

    private const int NoncePrefixLength = 12;   // Twelve Base64 characters hold 72 bits.
    private const int PageEntries = 256;
}
