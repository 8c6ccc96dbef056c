using System.IO.Compression;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Archive reader: imports the objects of an archive into a store.</summary>
/// <remarks>The file is trusted no more than a peer. Each entry is checked against its hash, and validated by the rules of its object.</remarks>
internal sealed class ArchiveImport(HhsNode node, IJournal journal, Stream from, IProgress<long>? progress, CancellationToken cancel)
{
    private readonly List<ArchivedObject> _objects = [];
    private readonly HashSet<ContentHash> _attachments = [];
    private readonly List<Entry> _batch = [];
    private readonly LocalNames _names = new(journal);
    // The names that objects had on this node before the import, by object id.
    // They are read only once, because the import assigns at most one name to each object.
    private readonly Lazy<ILookup<ContentHash, string>> _existingNames = new(() => new LocalNames(journal).All.ToLookup(n => n.Id, n => n.Name));
    private long _entries;
    private int _batchBytes, _deferredBytes;
    private string? _rules;   // The name of the hashing and validation rules of the object that is being read.

    public async Task<ArchiveReport> ReadAsync()
    {
        try
        {
            var gzip = new GZipStream(from, CompressionMode.Decompress);
            await using (gzip.ConfigureAwait(false)) return Report(await ReadAsync(new ArchiveLines(gzip)).ConfigureAwait(false));
        }
        catch (InvalidDataException damaged)
        {
            return Report(await StoreRestAsync().ConfigureAwait(false) ?? damaged);
        }
        catch (Exception cause)   // Catch every exception, because the caller always needs the report of which objects were stored.
        {
            return Report(cause);
        }
    }

    private ArchiveReport Report(Exception? stopped) =>
        new(_objects.Where(o => !_attachments.Contains(o.Id)).ToArray(), stopped) { Attachments = _objects.Where(o => _attachments.Contains(o.Id)).ToArray() };

    // Called after a damaged line. Stores the entries that were read before that line, because they are still valid.
    // Returns the exception if storing fails, and otherwise null.
    private async Task<Exception?> StoreRestAsync()
    {
        try
        {
            await StoreAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            return cause;
        }
    }

    private async Task<Exception?> ReadAsync(ArchiveLines lines)
    {
        var head = await lines.NextAsync(cancel).ConfigureAwait(false) as Literal.Map;
        if (head?[ArchiveExport.Head] is not Literal.Number { Value: var version }) throw lines.Damaged("this is not the start of an hhs archive");
        if (version > ArchiveExport.Version) throw new InvalidDataException("the archive was written by a later release: install a newer release");
        while (true)
        {
            var line = await lines.NextAsync(cancel).ConfigureAwait(false) as Literal.Map ?? throw Truncated();
            if (line.Text(ArchiveExport.Entry) is { } name && _objects.Count > 0)
            {
                var payload = await lines.NextAsync(cancel).ConfigureAwait(false) ?? throw Truncated();
                await AddEntryAsync(lines, name, line[ArchiveExport.Header], payload).ConfigureAwait(false);
                continue;
            }
            await StoreAsync().ConfigureAwait(false);
            if (_objects is [.., { Entries: 0 }]) throw lines.Damaged("an object before it has no entries");
            if (line.Text(ArchiveExport.Object) is { } text && ContentHash.TryParse(text, out var id))
            {
                // An archive names each object's hashing and validation rules.
                // Archives from earlier releases do not, because those releases knew only one rule set, named D3c0937.
                // The rules matter only for data types that are shared with the TypeScript implementation.
                _rules = line.Text(ArchiveExport.Rules) ?? RuleSet.D3c0937.Name;
                if (!StoredRuleSet.IsSupported(_rules))
                    throw new InvalidDataException("an object follows rules that are not known here: install a newer release");
                _objects.Add(new(id, line.Text(ArchiveExport.Name), 0, 0));
            }
            else if (line[ArchiveExport.End] is Literal.Number { Value: var count })
                return count == _entries ? null : lines.Damaged($"the archive had {count} entries, and {_entries} are left");
            else throw lines.Damaged("it is of an unknown kind");
        }
    }

    private async Task AddEntryAsync(ArchiveLines lines, string name, Literal? header, Literal payload)
    {
        if (!Header.TryRead(header, out var read, out var why) || !Entry.TryMake(read, payload, out var entry, out why)) throw lines.Damaged(why.Detail);
        if (entry.Hash.ToString() != name) throw lines.Damaged($"entry {Reject.Excerpt(name)} does not match its hash");
        var o = _objects[^1];
        _objects[^1] = o with { Entries = o.Entries + 1 };
        if (entry.Hash == o.Id && (payload as Literal.Map)?.Text("type") == AttachmentType.Id) _attachments.Add(o.Id);
        if (++_entries % 1000 == 0) progress?.Report(_entries);
        if (journal.Contains(o.Id, entry.Hash)) return;
        _batch.Add(entry);
        _batchBytes += JsonText.Write(payload).Length;
        if (_batch.Count % BatchEntries == 0 || _batchBytes >= BatchBytes) await StoreAsync(isComplete: false).ConfigureAwait(false);
    }

    // Stores the entries in _batch. An entry can come before its predecessor in the archive, because the exporting node may have downloaded
    // a damaged predecessor again. Such an entry stays in the batch until the predecessor has been read.
    // Pass true for `isComplete` after the object's last entry. A missing predecessor is then an error.
    private async Task StoreAsync(bool isComplete = true)
    {
        while (_batch.Count > 0)
        {
            var o = _objects[^1];
            try
            {
                await node.Objects.TakeAsync(o.Id, [.. _batch], _rules, cancel).ConfigureAwait(false);
            }
            catch (HhsException missingPredecessor) when (!isComplete && missingPredecessor.Why == ObjectProtocol.Take.Early
                && _batch.Count < DeferredEntriesMax && _deferredBytes < DeferredBytesMax)
            {
                _deferredBytes += _batchBytes;
                break;
            }
            int stored = _batch.RemoveAll(entry => journal.Contains(o.Id, entry.Hash));
            _objects[^1] = o with { New = o.New + stored };
        }
        _batchBytes = 0;
        if (_batch.Count == 0) _deferredBytes = 0;
        if (_objects.Count > 0) _objects[^1] = _objects[^1] with { Name = NameOf(_objects[^1]) };
    }

    // Returns the object's name on this node, or null. An object without a name gets the name from the archive, unless another object already uses that name.
    private string? NameOf(ArchivedObject o)
    {
        if (_existingNames.Value[o.Id].FirstOrDefault() is { } existingName) return existingName;
        if (o.Name is null || LocalNames.WhyInvalid(o.Name) is not null || !journal.Contains(o.Id, o.Id)) return null;
        if (_names.TryFind(o.Name, out var owner)) return owner == o.Id ? o.Name : null;
        _names.Assign(o.Name, o.Id);
        return o.Name;
    }

    private static InvalidDataException Truncated() => new("the archive ends before its last line: it was cut off");

    private const int BatchEntries = 256;
    private const int BatchBytes = 4 << 20;
    private const int DeferredEntriesMax = 10_000;
    private const int DeferredBytesMax = 16 << 20;
}
