using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Imports rows as the records of a log.</summary>
/// <remarks>
/// <para>Repeating an import must not add its rows again. Comparing values is not enough, because a log may contain equal records.
/// So each write carries an id in its nonce field. The id is derived from the import's name, the row's content, and the number of equal rows before it.
/// A repeated import, on any device, computes the same ids and skips those rows.</para>
/// <para>A row's id changes if a cell gets another type, such as the string "12" instead of the number 12.
/// So a row with an unknown id is also compared with the imported records, ignoring types.</para>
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
        // Read the log entries, because they hold the ids of the imported rows.
        // A nested log keeps its entries in the outermost (root) object, so read that object. Decrypt the entries if it is end-to-end encrypted.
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
    // Nested objects share the entries of their parent, so the operation may belong to another object. The result is then null.
    private Literal? Appended(Literal.Map payload)
    {
        string owner = log.Root.ToString();
        while (payload["updatePayload"] is Literal.Map inner) (owner, payload) = (payload.Text("elementHash") ?? "", inner);
        return owner == log.Id.ToString() ? payload["value"] : null;
    }

    // An earlier import may have stored a row with other types, such as the string "12" for the number 12.
    // The row then looks new, because its import id differs. This method loads the stored records that may be such rows.
    // A log can be long, so a record is loaded only if its id matches no row of the file, and its hash matches a new-looking row.
    // That hash ignores types.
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
            else if (_storedRows.TryMatchUnsigned(row)) RejectRow(row.Line, UnsignedRows.Reason);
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
