using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The <c>keys</c> of a forged entry, with true, false and missing boxes.</summary>
/// <param name="Epoch">The epoch of the boxes.</param>
/// <param name="Carries">The carried epochs, or null if the entry does not claim to make the epoch.</param>
/// <param name="After">The epoch that the short boxes need, or null for no short boxes.</param>
/// <param name="Long">The readers who get a long box.</param>
/// <param name="True">The readers whose boxes hold the real seed, if the hostile users have it.</param>
internal sealed record ForgedKeys(EpochChoice Epoch, EpochChoice[]? Carries, EpochChoice? After, ForgedKeys.Readers Long, ForgedKeys.Readers True)
{
    [Flags]
    public enum Readers { None = 0, OwnersPhrase = 1, OwnersDevice = 2, Others = 4, All = 7 }

    public static ForgedKeys Draw(Situation now)
    {
        var dice = now.Dice;
        var epoch = dice.OneIn(2) ? EpochChoice.Own : EpochChoice.Draw(now);
        bool claimsEpoch = epoch == EpochChoice.Own || dice.OneIn(5);
        EpochChoice[] carries = [.. Enumerable.Range(0, dice.Next(4)).Select(_ => EpochChoice.Draw(now))];
        var after = dice.OneIn(3) ? EpochChoice.Draw(now) : null;
        var withLongBox = dice.Pick(Readers.None, Readers.All, (Readers)dice.Next(8));
        return new(epoch, claimsEpoch ? carries : null, after, withLongBox, dice.Pick(Readers.All, (Readers)dice.Next(8)));
    }

    public (string, Literal) PartFor(PrivateHistory history, MemberSecret author, Position on, ContentHash salt)
    {
        byte[] ownSeed = author.Derive("seed", salt.ToBytes());
        var own = Keyring.NameOf(ownSeed, author.Id, salt);
        var (id, epoch, after) = (history.Outer.Id, Epoch.Find(history, own), After?.Find(history, own));
        var readers = KeyRecipient.At(history.Outer, history.VersionOf(on));

        var carries = Carries?.Select(choice => choice.Find(history, own)).Distinct().ToDictionary(older => older, Carry);
        byte[] longBoxes = [.. readers.Where(reader => Long.HasFlag(GroupOf(reader))).SelectMany(LongBoxFor)];
        byte[] shortBoxes = after is { } needed ? KeyBox.CreateShort(author, salt, readers, SeedFor(Readers.All), epoch, id, SeedOf(needed)) : [];
        return ("keys", new EpochKeys(epoch, carries, after, shortBoxes, longBoxes).ToLiteral());

        byte[] SeedOf(ContentHash name) => name == own ? ownSeed : history.Forger.SeedOf(name) ?? FalseSeed;

        byte[] SeedFor(Readers group) => True.HasFlag(group) ? SeedOf(epoch) : FalseSeed;

        byte[] LongBoxFor(KeyRecipient reader) => KeyBox.CreateLong(author, salt, reader, SeedFor(GroupOf(reader)), epoch, id);

        ContentHash Carry(ContentHash older) => ContentHash.FromDigest(KeyDerivation.Xor(SeedOf(older), Keyring.CarryMask(SeedOf(epoch), older)));
    }

    public override string ToString()
    {
        string carries = Carries is null ? "" : $"; carries [{string.Join(", ", Carries.AsEnumerable())}]";
        string after = After is null ? "" : $"; short after {After}";
        return $"({Epoch}{carries}{after}; long for {Long}; true for {True})";
    }

    private static Readers GroupOf(KeyRecipient reader)
    {
        if (reader.Id.ToString() == Cast.Ann.Person.Id) return Readers.OwnersPhrase;
        return reader.Id.ToString() == Cast.Ann.Device.Id ? Readers.OwnersDevice : Readers.Others;
    }

    public static readonly byte[] FalseSeed = new byte[KeyDerivation.KeyBytes];
}
