using System.Globalization;
using Hhs.Actors.Objects;

namespace Hhs.Groups;

/// <summary>The local copies of a group's chapters. Each is loaded at its first use.</summary>
/// <remarks>
/// A chapter normally has one copy. After a fork, the roster can end the chapter on another branch, which is then downloaded into a second copy.
/// The first one stays, because an owner may have to take over from it.
/// </remarks>
internal sealed class ChapterLogs
{
    private readonly IGroupStore _store;
    private readonly RosterLog _roster;
    private readonly Dictionary<(ContentHash Chapter, int Copy), ChapterLog> _loaded = [];
    private readonly Dictionary<ContentHash, int> _newestCopy = [];
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _summaries = [];
    private readonly Dictionary<ContentHash, ChapterLog> _complete = [];   // By the seal that ended the chapter.

    public ChapterLogs(IGroupStore store, RosterLog roster)
    {
        (_store, _roster) = (store, roster);
        foreach (string log in Names)
        {
            var chapter = ChapterIn(log);
            int copy = int.Parse(log.AsSpan(Prefix.Length + ContentHash.TextLength + 1), CultureInfo.InvariantCulture);
            _newestCopy[chapter] = Math.Max(copy, _newestCopy.GetValueOrDefault(chapter));
        }
    }

    /// <summary>The ids of the chapters that have blocks, on any line.</summary>
    public IEnumerable<ContentHash> Stored => Names.Select(ChapterIn);

    /// <summary>Returns the number of blocks in all copies, without loading any.</summary>
    public long CountRecords() => Names.Sum(log => (long)_store.CountOf(log));

    /// <summary>Returns the copy that has the whole chapter, or else the one that is being filled.</summary>
    public ChapterLog Of(Chapter chapter) => FindComplete(chapter) ?? CopyOf(chapter.Id, _newestCopy.GetValueOrDefault(chapter.Id));

    /// <summary>Returns the copy of an ended chapter that reaches its last seal, or null.</summary>
    public ChapterLog? FindComplete(Chapter chapter)
    {
        if (chapter.End is not { Ending: { } last } end) return null;
        if (_complete.TryGetValue(end.Id, out var known)) return known;
        if (CopiesOf(chapter.Id).FirstOrDefault(copy => copy.Reaches(last)) is not { } found) return null;
        return _complete[end.Id] = found;
    }

    /// <summary>Returns the number of a chapter's blocks that count in the line and are here.</summary>
    public int CountOf(Chapter chapter) => Math.Min(Of(chapter).Count, chapter.Last?.Count ?? int.MaxValue);

    public IEnumerable<ChapterLog> CopiesOf(ContentHash chapter) =>
        new[] { 0, _newestCopy.GetValueOrDefault(chapter) }.Distinct().Select(copy => CopyOf(chapter, copy));

    /// <summary>Returns true if an ended chapter is known to have two branches.</summary>
    public bool HasBranches(Chapter chapter) => chapter.End is not null && _newestCopy.GetValueOrDefault(chapter.Id) > 0;

    /// <summary>Starts an empty copy of a chapter whose present copy is on a wrong branch.</summary>
    public void StartAgain(Chapter chapter)
    {
        int wrong = _newestCopy.GetValueOrDefault(chapter.Id);
        _newestCopy[chapter.Id] = wrong + 1;
        if (wrong == 0) return;
        _store.Drop(NameOf(chapter.Id, wrong));
        _loaded.Remove((chapter.Id, wrong));
        _complete.Clear();
    }

    /// <summary>Forgets all summaries, because the roster has changed to another line.</summary>
    public void Reload()
    {
        _loaded.Clear();
        _summaries.Clear();
        _complete.Clear();
    }

    public void Save(FieldWriter writer)
    {
        foreach (var log in _loaded.Values)
        {
            var summary = new FieldWriter();
            log.Save(summary);
            _summaries[log.Name] = summary.ToArray();
        }
        writer.List(_summaries, summary => writer.Text(summary.Key).Bytes(summary.Value.Span));
    }

    public void Restore(FieldReader reader)
    {
        for (int left = reader.Int(); left > 0; left--) _summaries.Add(reader.Text(), reader.Bytes());
    }

    private IEnumerable<string> Names => _store.Logs.Where(log => log.StartsWith(Prefix, StringComparison.Ordinal));

    private static ContentHash ChapterIn(string name) => ContentHash.Parse(name.AsSpan(Prefix.Length, ContentHash.TextLength));

    private ChapterLog CopyOf(ContentHash chapter, int copy)
    {
        if (!_loaded.TryGetValue((chapter, copy), out var log)) _loaded[(chapter, copy)] = log = Open(chapter, copy);
        log.Load(_roster.Roster);
        return log;
    }

    private ChapterLog Open(ContentHash chapter, int copy)
    {
        string name = NameOf(chapter, copy);
        var log = new ChapterLog(_store, _roster.Group, chapter, name);
        bool fits = !_summaries.Remove(name, out var summary) || log.TryRestore(new(summary));
        return fits ? log : new(_store, _roster.Group, chapter, name);
    }

    private static string NameOf(ContentHash chapter, int copy) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{chapter}/{copy}");

    private const string Prefix = "chapter/";
}
