using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>Writes true and false keys, welcomes and transactions with the coalition's keys.</summary>
internal sealed class HostileEntries(World world)
{
    private readonly HostileBills _bills = new(world);

    public GroupEntry Write(Line at, ChapterPlace place)
    {
        var author = Dice.Pick(at.Devices.Where(key => Coalition.Keys.Contains(key) && Dice.Chance(85)), Coalition.PickAuthor(at));
        return Dice.Below(8) switch
        {
            < 2 => Key(at.Chapter, author),
            < 5 => Welcome(at, author, Dice.Pick(at.Readers.TakeLast(Dice.Of(1, 3, 99)), author)),
            _ => Coalition.Sign(Transaction(at, place, author), author),
        };
    }

    public GroupEntry Key(Line chapter, KeyId author)
    {
        byte[] seed = Dice.Bytes(GroupCrypto.KeyBytes);
        var readers = Dice.Chance(90) ? chapter.Readers : chapter.Readers.Add(author);
        var key = Archive.BoxesFor(chapter, readers).TryCreate(seed)!;
        byte[] boxes = key.Boxes.ToArray();
        bool hasFalseBox = boxes.Length > 0 && Dice.Chance(45);
        if (hasFalseBox) boxes[Dice.Below(boxes.Length)] ^= 1;

        var entry = Coalition.Sign(key with { Boxes = boxes }, author);
        world.Archive.Seeds[entry.Id] = hasFalseBox || readers != chapter.Readers ? null : seed;
        return entry;
    }

    public GroupEntry Welcome(Line at, KeyId author, KeyId reader)
    {
        var admission = at.Seals.FindLast(line => line.Number > 0 && !line.Before.Readers.Contains(reader)) ?? at;
        var seeds = admission.Chapters.TakeLast(Dice.Of(1, 1, 2, 4)).SelectMany(chapter => Dice.Chance(20) ? new byte[GroupCrypto.KeyBytes] : Coalition.PickSeed(chapter));
        byte[] plain = [.. Dice.Chance(70) ? world.Archive.GroupSecret : Dice.Bytes(GroupCrypto.KeyBytes), .. seeds];
        byte[] envelope = Envelope.Create(TestPerson.SecretOf(author), reader, TestPerson.SecretOf(reader).Boxes.Bytes, plain);
        return Coalition.Sign(new ChapterEntry.Welcome(at.Chapter.Id, reader, envelope), author);
    }

    public ChapterEntry.Transaction Transaction(Line at, ChapterPlace place, KeyId author)
    {
        var write = new SeatWrite(Dice.Of(HonestMoves.Seats), Dice.Of<KeyId?>(null, at.PersonOf(author), at.PersonOf(author), Dice.Pick(at.Rights.Keys)), world.NextNote());
        byte[] json = Dice.Chance(90) ? world.Truth.Add(write) : Dice.Of(Dice.Bytes(20), "{}"u8.ToArray(), """{"action":"transact"}"""u8.ToArray());
        long number = Dice.Chance(75) ? NextNumber() : Dice.Of(0, 1, 77, FieldReader.LongMax);
        var after = Dice.Chance(85) ? LastOf(author, place) : at.Chapter.Id;
        return Encrypt(new(author, number, new byte[PlainWrite.NonceBytes], json), at.Chapter, after, Coalition.PickSeed(at.Chapter));
    }

    /// <summary>Returns a hostile writer's next transactions, in entries that count. Only their contents are hostile.</summary>
    public GroupEntry[] Bills(Line at, ChapterPlace place)
    {
        var writers = at.Devices.Where(device => Coalition.Keys.Contains(device) && at.PowerOf(device) >= Right.Write).ToList();
        if (writers.Count == 0 || world.Truth.KeyAt(place) is not { } key) return [];
        var author = Dice.Pick(writers);
        List<GroupEntry> entries = [];
        foreach (byte[] json in _bills.Write(place, at.PersonOf(author), count: Dice.Of(1, 4, 8)))
        {
            var (write, after) = (new PlainWrite(author, NextNumber(), new byte[PlainWrite.NonceBytes], json), entries.LastOrDefault()?.Id);
            entries.Add(Coalition.Sign(Encrypt(write, at.Chapter, after ?? LastOf(author, place), world.Archive.Seeds[key.Id]!), author));
        }

        return [.. entries];
    }

    private long NextNumber() => world.Network.UtcNow.ToUnixTimeMilliseconds() + world.Next();

    private ContentHash LastOf(KeyId author, ChapterPlace place) => world.Archive.BlocksUpTo(place).SelectMany(block => block.Entries)
        .LastOrDefault(entry => entry.Author == author && entry.Body is ChapterEntry.Transaction)?.Id ?? place.ChapterId;

    private ChapterEntry.Transaction Encrypt(PlainWrite write, Line chapter, ContentHash after, byte[] seed) =>
        TransactionCipher.Encrypt(write, chapter.Id, after, world.Archive.ChapterKey(chapter, seed)) with { IsQuiet = Dice.Chance(25) };

    private Dice Dice => world.Dice;

    private Coalition Coalition => world.Coalition;
}
