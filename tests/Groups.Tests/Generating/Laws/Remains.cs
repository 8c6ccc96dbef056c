using System.Text;
using System.Text.RegularExpressions;

namespace Hhs.Groups.Tests;

/// <summary>Searches a node's store as a thief would. It tries the node's own keys, and every true key that any party has written.</summary>
internal sealed class Remains(World world, TestNode node)
{
    /// <summary>Returns the notes of writes that the store has, in any record that opens.</summary>
    public HashSet<string> Notes() => [.. Diary().Concat(Transactions()).Concat(Bases()).SelectMany(text => NotesIn(text.Span))];

    public bool HasSeedOf(Line chapter)
    {
        byte[][] secrets = [.. Archive.SeedsOf(chapter), .. KeysOf(chapter)];
        return Diary().Any(record => secrets.Any(secret => record.Span.IndexOf(secret) >= 0));
    }

    public static List<string> NotesIn(ReadOnlySpan<byte> text) => [.. NotePattern.Matches(Encoding.Latin1.GetString(text)).Select(match => match.Value)];

    private Archive Archive => world.Archive;

    private IEnumerable<byte[]> KeysOf(Line chapter) => Archive.SeedsOf(chapter).Select(seed => Archive.ChapterKey(chapter, seed));

    private IEnumerable<string> Logs(string prefix) => node.Store.Logs.Where(log => log.StartsWith(prefix, StringComparison.Ordinal));

    private IEnumerable<ReadOnlyMemory<byte>> RecordsIn(string log) => Enumerable.Range(0, node.Store.CountOf(log)).Select(at => node.Store.Read(log, at));

    // The log also has the notes that were removed since it began.
    private IEnumerable<ReadOnlyMemory<byte>> Diary()
    {
        var cipher = new LocalCipher(node.Secret, Archive.Group, world.Network);
        return Logs("diary/").SelectMany(RecordsIn).Select(record => new ReadOnlyMemory<byte>(cipher.TryDecrypt(record.Span)!));
    }

    // A sealed transaction is in a chapter's log, and an unsealed one in the diary.
    private IEnumerable<ReadOnlyMemory<byte>> Transactions()
    {
        var records = Logs("chapter/").SelectMany(RecordsIn).Concat(Diary()).ToList();
        return from entry in Archive.Entries
               where entry.Body is ChapterEntry.Transaction && records.Exists(record => record.Span.IndexOf(entry.Bytes.Span) >= 0)
               from key in KeysOf(Archive[((ChapterEntry)entry.Body).ChapterId])
               select TransactionCipher.TryDecrypt(entry, key)?.Json ?? default;
    }

    private IEnumerable<ReadOnlyMemory<byte>> Bases()
    {
        var requests = Archive.Entries.Select(entry => entry.Body).OfType<Request.Base>().ToList();
        var parts = node.Replica.Parts;
        var states = node.Roster.Bases.Select(parts.Bases.OwnStateAt).Append(parts.Loader.Origin).OfType<Origin>().ToList();
        foreach (string log in Logs("base/"))
        {
            var named = requests.Where(request => log == $"base/{request.File}");
            var openers = named.SelectMany(request => KeysOf(Archive[request.At].Chapter).Select(key => (request.Digest, Key: key))).ToList();
            openers.AddRange(states.Where(state => log == $"base/{state.File}").Select(state => (state.Digest, state.Key)));
            Law.Require(openers.Count > 0, "forgetting", $"{node.Name} keeps a file that is neither a base nor its own state");
            foreach (var (digest, key) in openers) yield return BaseCipher.TryDecrypt(digest, RecordsIn(log), key);
        }
    }

    private static readonly Regex NotePattern = new(@"\(note \d+\)");
}
