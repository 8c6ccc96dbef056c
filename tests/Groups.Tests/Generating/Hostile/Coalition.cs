using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>The keys of all hostile parties: Xia, Yan and Zed, thieves of devices, and perhaps the sealer.</summary>
internal sealed class Coalition(World world)
{
    public static readonly string[] People = ["xia", "yan", "zed"];

    /// <summary>The keys with which it signs.</summary>
    public List<KeyId> Keys { get; } = [.. People.SelectMany(name => new[] { name, name + "1", name + "2" }).Concat(["lx", "ly", "stranger"]).Select(TestPerson.KeyOf)];

    public List<KeyId> Stolen { get; } = [];

    /// <summary>The honest links whose secret has leaked.</summary>
    public List<KeyId> Links { get; } = [];

    public MemberSecret Steal(string device)
    {
        Keys.Add(TestPerson.KeyOf(device));
        Stolen.Add(TestPerson.KeyOf(device));
        return TestPerson.SecretOf(device);
    }

    /// <summary>Returns one of its keys, mostly one that has a right in the line.</summary>
    public KeyId PickAuthor(Line line) => world.Dice.Pick(Keys.Where(key => line.PowerOf(key) > Right.None && world.Dice.Chance(85)), world.Dice.Pick(Keys));

    /// <summary>Returns the line's sealer, if that is hostile.</summary>
    public KeyId PickSealer(Line line) => Keys.Contains(line.Sealer) ? line.Sealer : PickAuthor(line);

    public GroupEntry Sign(EntryBody body, KeyId author)
    {
        var entry = GroupEntry.Sign(world.Archive.Group, body, TestPerson.SecretOf(author).Signing);
        if (body is LineSeal or ChapterSeal || world.Archive.Add(entry)) world.Archive.Untrusted.Add(entry.Id);
        return entry;
    }

    /// <summary>Returns a seed of a chapter. It knows all of them, which helps it to write but is no excuse in any law.</summary>
    public byte[] PickSeed(Line chapter)
    {
        var seeds = world.Archive.SeedsOf(chapter).ToList();
        return seeds.Count > 0 && world.Dice.Chance(55) ? seeds[0] : world.Dice.Pick(seeds, world.Dice.Bytes(GroupCrypto.KeyBytes));
    }
}
