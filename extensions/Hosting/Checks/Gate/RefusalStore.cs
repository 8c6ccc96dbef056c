using System.Text;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The stored refusals of one object.</summary>
/// <remarks>
/// After a refusal, a device writes its later changes again. If a late copy of the refused entry were accepted, those changes would count twice.
/// So a refusal is never forgotten. To bound the store, a key that has used up its space has all further entries refused.
/// That verdict cannot change, so it needs no record.
/// </remarks>
/// <param name="journal">The server's store.</param>
/// <param name="id">The object's id.</param>
/// <param name="bytesPerKeyMax">The space for one author's refusals. The default is enough for about 50,000 ordinary rounds.</param>
internal sealed class RefusalStore(IJournal journal, ContentHash id, int bytesPerKeyMax = 16 << 20)
{
    private readonly Dictionary<KeyId, AuthorIndex> _authors = [];

    private sealed class AuthorIndex
    {
        public HashSet<ContentHash> Roots { get; } = [];

        public long Bytes { get; private set; }

        public void Add(ContentHash root, int bytes)
        {
            Roots.Add(root);
            Bytes += bytes + JournalEntry.OverheadBytes;
        }
    }

    /// <summary>Returns the round that has refused an entry for good, or null if the entry is still undecided.</summary>
    public RefusalRound? Find(KeyId author, ContentHash entry)
    {
        var index = IndexOf(author);
        if (index.Roots.Contains(entry) && journal.TryGetSetting(PrefixOf(author) + entry, out var stored)) return RefusalRound.FromBytes(stored.Span);
        return index.Bytes < bytesPerKeyMax ? null : new([new(entry, "", TooManyRefusals)], IsKeyRetired: false);
    }

    /// <summary>Returns the first entry of each stored part of an author's rounds.</summary>
    public IReadOnlySet<ContentHash> RootsOf(KeyId author) => IndexOf(author).Roots;

    /// <summary>Returns the entries of an author that were refused after a time in Unix milliseconds. An earlier release has stored no times.</summary>
    public List<ContentHash> RefusedAfter(KeyId author, long time)
    {
        var roots = journal.SettingsById(TimePrefixOf(author)).Where(stored => long.TryParse(stored.Text.Span, out long at) && at > time).ToList();
        return [.. roots.SelectMany(root => Find(author, root.Id)?.Refusals ?? []).Select(refusal => refusal.Entry).Distinct()];
    }

    /// <summary>Stores the parts of a round, and returns their size. They are durable when the call returns.</summary>
    public int Add(KeyId author, IReadOnlyList<RefusalRound> parts, DateTimeOffset now)
    {
        // A round is found by its first part. That part is stored last, so that a crash cannot leave an incomplete round that counts.
        var stored = parts.Reverse().Select(part => (part.Root, Bytes: part.ToBytes())).ToList();
        var index = IndexOf(author);
        // A write that throws may have been stored all the same. The index is then read again.
        _authors.Remove(author);
        byte[] time = Encoding.UTF8.GetBytes($"{now.ToUnixTimeMilliseconds()}");
        journal.PutSettings(
        [
            .. stored.Select(part => KeyValuePair.Create(TimePrefixOf(author) + part.Root, (ReadOnlyMemory<byte>?)time)),
            .. stored.Select(part => KeyValuePair.Create(PrefixOf(author) + part.Root, (ReadOnlyMemory<byte>?)part.Bytes)),
        ]);
        foreach (var (root, bytes) in stored) index.Add(root, bytes.Length);
        _authors.Add(author, index);
        return stored.Sum(part => part.Bytes.Length + JournalEntry.OverheadBytes);
    }

    private AuthorIndex IndexOf(KeyId author)
    {
        if (_authors.TryGetValue(author, out var index)) return index;
        index = new();
        foreach (var (root, round) in journal.SettingsById(PrefixOf(author))) index.Add(root, round.Length);
        return _authors[author] = index;
    }

    private string PrefixOf(KeyId author) => $"{CheckKeys.Refusals(id)}{author}/";

    private string TimePrefixOf(KeyId author) => $"{CheckKeys.RefusalTimes(id)}{author}/";

    private const string TooManyRefusals = "Too many writes of this device were refused. Sign out, and log in again.";
}
