using System.Globalization;
using System.Text;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The local copies of a group's chapters. Each is loaded at its first use.</summary>
/// <remarks>
/// A chapter normally has one copy. After a fork, the roster or the user can choose another branch, which is then downloaded into a new copy.
/// Each copy that the device has read stays, because it may have the only record of an own write, and an owner may have to take over from it.
/// A further branch is read only after a further takeover or choice, so the sealer alone can fill only two copies.
/// </remarks>
internal sealed class ChapterLogs
{
    private readonly IGroupStore _store;
    private readonly RosterLog _roster;
    private readonly Diary _diary;
    private readonly Dictionary<(ContentHash Chapter, int Copy), ChapterLog> _loaded = [];
    private readonly Dictionary<ContentHash, SortedSet<int>> _laterCopies = [];   // The numbers above 0, by chapter.
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _summaries = [];
    private readonly Dictionary<ContentHash, ChapterLog> _complete = [];   // By the seal that ended the chapter.

    public ChapterLogs(IGroupStore store, RosterLog roster, Diary diary)
    {
        (_store, _roster, _diary) = (store, roster, diary);
        foreach (string log in Names)
        {
            int copy = int.Parse(log.AsSpan(Prefix.Length + ContentHash.TextLength + 1), CultureInfo.InvariantCulture);
            if (copy > 0) AddCopy(ChapterIn(log), copy);
        }
    }

    /// <summary>The ids of the chapters that have blocks, on any line.</summary>
    public IEnumerable<ContentHash> Stored => Names.Select(ChapterIn);

    /// <summary>Returns the number of blocks in all copies, without loading any.</summary>
    public long CountRecords() => Names.Sum(log => (long)_store.CountOf(log));

    /// <summary>Returns the copy that has the whole chapter, or else the one that is being filled.</summary>
    public ChapterLog Of(Chapter chapter) => FindComplete(chapter) ?? CopyOf(chapter.Id, NewestCopyOf(chapter.Id));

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

    /// <summary>Returns true if this node has a chapter's blocks up to a place, and the line has not cut those off.</summary>
    public bool Reaches(Chapter chapter, ChapterPlace place) => place.Count <= CountOf(chapter) && Of(chapter).Reaches(place);

    public IEnumerable<ChapterLog> CopiesOf(ContentHash chapter) =>
        (_laterCopies.GetValueOrDefault(chapter) ?? Enumerable.Empty<int>()).Prepend(0).Select(copy => CopyOf(chapter, copy));

    /// <summary>Returns true if an ended chapter is known to have two branches.</summary>
    public bool HasBranches(Chapter chapter) => chapter.End is not null && HasCopies(chapter);

    public bool HasCopies(Chapter chapter) => _laterCopies.ContainsKey(chapter.Id);

    /// <summary>Notes that the device reads a copy, so that <see cref="StartAgain"/> keeps it.</summary>
    public void Keep(ChapterLog copy)
    {
        if (_laterCopies.ContainsKey(copy.Tip.ChapterId) && !IsKept(copy.Name)) _diary.Put(Note.ReadCopy, KeyOf(copy.Name), default);
    }

    /// <summary>Starts an empty copy of a chapter whose newest copy is on a wrong branch. It drops that one, unless it is the first or was read.</summary>
    public void StartAgain(Chapter chapter)
    {
        int wrong = NewestCopyOf(chapter.Id);
        AddCopy(chapter.Id, wrong + 1);
        if (wrong == 0 || IsKept(NameOf(chapter.Id, wrong))) return;
        _store.Drop(NameOf(chapter.Id, wrong));
        _laterCopies[chapter.Id].Remove(wrong);
        _loaded.Remove((chapter.Id, wrong));
        _complete.Clear();
    }

    /// <summary>Deletes all copies of the other chapters.</summary>
    public void KeepOnly(Predicate<ContentHash> isKept)
    {
        foreach (string name in Names.Where(name => !isKept(ChapterIn(name))).ToList())
        {
            _store.Drop(name);
            _diary.Remove(Note.ReadCopy, KeyOf(name));
        }
        foreach (string name in _summaries.Keys.Where(name => !isKept(ChapterIn(name))).ToList()) _summaries.Remove(name);
        foreach (var copy in _loaded.Keys.Where(copy => !isKept(copy.Chapter)).ToList()) _loaded.Remove(copy);
        foreach (var chapter in _laterCopies.Keys.Where(chapter => !isKept(chapter)).ToList()) _laterCopies.Remove(chapter);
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

    private int NewestCopyOf(ContentHash chapter) => _laterCopies.GetValueOrDefault(chapter)?.Max ?? 0;

    private void AddCopy(ContentHash chapter, int copy)
    {
        if (!_laterCopies.TryGetValue(chapter, out var copies)) _laterCopies.Add(chapter, copies = []);
        copies.Add(copy);
    }

    private bool IsKept(string name) => _diary.Has(Note.ReadCopy, KeyOf(name));

    private static ContentHash KeyOf(string name) => ContentHash.Of(Encoding.UTF8.GetBytes(name));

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
