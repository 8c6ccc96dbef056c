using System.IO.Compression;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Archive writer: exports objects with all their entries into one file.</summary>
/// <remarks>
/// The file is gzip-compressed text with one JSON value on each line. The format version comes first, then each object with its entries.
/// The last line has the number of entries, so that a reader detects a truncated file.
/// An entry takes two lines: one with its hash and header, and one with its stored payload.
/// </remarks>
internal sealed class ArchiveExport(IJournal journal, Stream to, IProgress<long>? progress, CancellationToken cancel)
{
    private readonly JsonBuffer _line = new();
    private readonly ILookup<ContentHash, string> _names = new LocalNames(journal).All.ToLookup(n => n.Id, n => n.Name);
    private long _entries;

    public async Task<ArchiveReport> WriteAsync(IReadOnlyList<ContentHash> objects, Func<Task<ArchivedAttachments>>? attachments = null)
    {
        List<ArchivedObject> written = [], attached = [];
        var files = ArchivedAttachments.None;
        var gzip = new GZipStream(to, CompressionLevel.Optimal);
        await using (gzip.ConfigureAwait(false))
        {
            var all = WithReferences(objects).Select(id => (Id: id, Rules: ReplicaStorage.RulesOf(id, journal))).ToArray();
            await WriteAsync(gzip, Literal.Map.Of((Head, Version))).ConfigureAwait(false);
            foreach (var (id, rules) in all) written.Add(await WriteAsync(gzip, id, rules).ConfigureAwait(false));
            // Attachments are written last, so that an archive that is cut off loses attachments before it loses the objects that refer to them.
            if (attachments is not null) files = await attachments().ConfigureAwait(false);
            foreach (var id in files.Stored.Except(objects)) attached.Add(await WriteAsync(gzip, id, rules: null).ConfigureAwait(false));
            await WriteAsync(gzip, Literal.Map.Of((End, _entries))).ConfigureAwait(false);
        }
        return new(written) { Attachments = attached, IncompleteAttachments = files.Incomplete };
    }

    // Returns the objects and their dependencies, with each dependency before the objects that need it.
    private List<ContentHash> WithReferences(IReadOnlyList<ContentHash> objects)
    {
        var all = new List<ContentHash>();
        var seen = new HashSet<ContentHash>();
        foreach (var id in objects) Visit(id);
        return all;

        void Visit(ContentHash id)
        {
            if (!seen.Add(id)) return;
            if (journal.BytesOf(id) == 0)
            {
                throw new JournalException(
                    JournalFault.MissingPredecessor,
                    $"object {id}, which another one depends on, is not here: connect to a peer that has it first");
            }
            // The object of a group has only its first entry, so the archive would look complete without any item.
            if (StoredGroups.IsGroup(journal, id))
                throw HhsException.Invalid($"object {id} is a group, which an archive cannot hold: export its maps, or back up the whole store");
            foreach (var reference in ReplicaStorage.References(id, journal).Order()) Visit(reference);
            all.Add(id);
        }
    }

    private async Task<ArchivedObject> WriteAsync(Stream gzip, ContentHash id, string? rules)
    {
        string? name = _names[id].FirstOrDefault();
        var head = Literal.Map.Of((Object, id.ToString()));
        if (rules is not null) head = head.With(Rules, rules);
        await WriteAsync(gzip, name is null ? head : head.With(Name, name)).ConfigureAwait(false);
        int count = 0;
        foreach (var entry in journal.ReadIndex(id))
        {
            cancel.ThrowIfCancellationRequested();
            if (!journal.TryReadPayload(id, entry.Header.Hash, out var payload)) break;
            await gzip.WriteAsync(LinesOf(entry.Header, payload), cancel).ConfigureAwait(false);
            count++;
            if (++_entries % 1000 == 0) progress?.Report(_entries);
        }
        return new(id, name, count, 0);
    }

    private byte[] LinesOf(Model.Dag.Header header, ReadOnlyMemory<byte> payload)
    {
        _line.Clear();
        _line.Add("{\"entry\":"u8);
        JsonText.WriteString(header.Hash.ToString(), _line);
        _line.Add(",\"header\":"u8);
        header.Write(_line);
        _line.Add("}\n"u8);
        _line.Add(payload.Span);
        _line.Add((byte)'\n');
        return _line.Written.ToArray();
    }

    private async Task WriteAsync(Stream gzip, Literal line)
    {
        _line.Clear();
        JsonText.Write(line, _line);
        _line.Add((byte)'\n');
        await gzip.WriteAsync(_line.Written.ToArray(), cancel).ConfigureAwait(false);
    }

    public const string Head = "hhs-archive";
    public const string Object = "object";
    public const string Name = "name";
    public const string Entry = "entry";
    public const string Header = "header";
    public const string End = "end";
    public const string Rules = "rules";
    public const int Version = 2;
}
