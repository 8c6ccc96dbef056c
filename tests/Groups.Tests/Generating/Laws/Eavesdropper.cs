using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>Really tries a key's secrets on a transaction. It has the group's secret, every box of the chapter, and the key's honest welcomes.</summary>
internal sealed class Eavesdropper(Archive archive)
{
    private readonly Dictionary<(ContentHash Entry, KeyId Reader), byte[][]> _seeds = [];
    private readonly List<(GroupEntry Entry, Line At)> _welcomes = [];

    public int Tries { get; private set; }

    /// <summary>Notes an honest welcome. Hostile ones do not count, because a member can always pass on what she reads.</summary>
    public void AddWelcome(GroupEntry welcome, Line at) => _welcomes.Add((welcome, at));

    public bool Opens(KeyId reader, GroupEntry transaction, Line at)
    {
        Tries++;
        var welcomes = _welcomes.Where(each => at.Has(each.At) && ((ChapterEntry.Welcome)each.Entry.Body).ReaderId == reader).Select(each => each.Entry);
        var seeds = archive.EntriesOf<ChapterEntry.Key>(at.Chapter).Concat(welcomes).SelectMany(entry => SeedsIn(entry, reader));
        return seeds.Any(seed => TransactionCipher.TryDecrypt(transaction, archive.ChapterKey(at.Chapter, seed)) is not null);
    }

    private byte[][] SeedsIn(GroupEntry entry, KeyId reader)
    {
        if (_seeds.TryGetValue((entry.Id, reader), out byte[][]? known)) return known;
        var secret = TestPerson.SecretOf(reader);
        return _seeds[(entry.Id, reader)] = entry.Body switch
        {
            ChapterEntry.Welcome welcome => [.. Envelope.TryOpen(secret, welcome.Envelope.Span)?.Chunk(GroupCrypto.KeyBytes) ?? []],
            _ when entry.Author == reader && archive.Seeds.GetValueOrDefault(entry.Id) is { } own => [own],
            _ => OpenEachBox((ChapterEntry.Key)entry.Body, secret),
        };
    }

    private byte[][] OpenEachBox(ChapterEntry.Key key, MemberSecret secret)
    {
        var boxes = Archive.BoxesFor(archive[key.ChapterId], Enumerable.Repeat(secret.Signing.KeyId, key.BoxCount));
        return [.. Enumerable.Range(0, key.BoxCount).Select(index => boxes.Open(key, index, secret.Derive("x25519")))];
    }
}
