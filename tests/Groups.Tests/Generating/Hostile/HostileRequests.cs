using System.Collections.Immutable;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Groups.Tests;

/// <summary>Writes any request with the coalition's keys, whether it counts or not.</summary>
internal sealed class HostileRequests(World world)
{
    public GroupEntry Write(Line at)
    {
        var author = Coalition.PickAuthor(at);
        if (Dice.Chance(13)) return Join(at);
        var make = Dice.Weighted<Func<Line, KeyId, EntryBody>>((5, Give), (3, Card), (2, Open), (5, Base), (1, Contest), (2, End), (4, Take), (2, Strike), (1, Close));
        return Coalition.Sign(make(at, author), author);
    }

    private Dice Dice => world.Dice;

    private Coalition Coalition => world.Coalition;

    // Cards are public, so a liar can also admit an honest person, with a false envelope.
    private Request.Give Give(Line at, KeyId author)
    {
        var right = Dice.Of(Right.Read, Right.Write, Right.Manage, Right.Own);
        if (Dice.Chance(30)) return new(at.Id, Dice.Pick(at.Rights.Keys), right, [], []);
        var card = Dice.Chance(25) ? new TestPerson("cat").CardOf("cat1") : OwnCard();
        return new(at.Id, card.Person.KeyId, right, [], [Admission.Create(TestPerson.SecretOf(author), card, Secret())]);
    }

    private Request.Card Card(Line at, KeyId author) => new(at.Id, Admission.Create(TestPerson.SecretOf(author), OwnCard(), Secret()));

    private Request.WithLink Open(Line at, KeyId author)
    {
        var link = TestPerson.SecretOf(Dice.Of("lx", "lx", "ly", "ly", "yan2", "zed"));
        var terms = new LinkTerms(Dice.Of(Right.Read, Right.Write), Dice.Of(1, 3), world.Network.UtcNow.ToUnixTimeSeconds() + Dice.Of(100, 9_000));
        byte[] envelope = Envelope.Create(link, link.Signing.KeyId, link.Boxes.Bytes, Secret());
        return new Request.Open(at.Id, link.Signing.PublicKey, link.Boxes.Bytes, terms, envelope).SignedBy(link.Signing, world.Archive.Group, author);
    }

    private GroupEntry Join(Line at)
    {
        var known = at.Roles.Keys.Order().Where(key => at.Roles[key].Kind == ReaderKind.Link && (Coalition.Keys.Contains(key) || Coalition.Links.Contains(key)));
        var link = TestPerson.SecretOf(Dice.Pick(known.Where(key => at.Links.ContainsKey(key) || Dice.Chance(30)), TestPerson.KeyOf("lx"))).Signing;
        var card = OwnCard();
        var author = card.Device is not null && Dice.Chance(90) ? card.ReaderId : Coalition.PickAuthor(at);
        var join = new Request.Join(at.Id, link.PublicKey, [Admission.Create(TestPerson.SecretOf(author), card, Secret())]);
        return Coalition.Sign(join.SignedBy(link, world.Archive.Group, author), author);
    }

    private Request.Base Base(Line at, KeyId author)
    {
        var write = new SeatWrite(Dice.Of(HonestMoves.Seats), author, "invented");
        var items = GroupItems.Empty(Rules).Judge(write.Transaction, new(author.ToString(), "write", [])).After;
        items = GroupItems.Of(Rules, [.. HostileBills.Invent(Dice, at.PersonOf(author)), ("Seats", items["Seats"]!)]);
        var numbers = at.Devices.Where(_ => Dice.Chance(20)).ToImmutableDictionary(device => device, _ => Dice.Of(1, FieldReader.LongMax, long.MaxValue));
        byte[] text = Dice.Chance(80) ? BaseCodec.Write(new(items, numbers)) : Dice.Bytes(40);
        var encrypted = BaseCipher.Encrypt(text, world.Archive.ChapterKey(at.Chapter, Coalition.PickSeed(at.Chapter)));
        if (Dice.Chance(90)) world.Archive.Pieces[encrypted.Hashes[0]] = encrypted.Pieces[0];
        ChapterPlace[] places = [.. world.Archive.PlacesIn(at.Chapter), new(at.Chapter.Id, 1, encrypted.Digest)];
        return new(at.Id, places[encrypted.Digest.ToBytes()[0] % places.Length], Dice.Chance(at.PowerOf(author) == Right.Own ? 50 : 20), encrypted.Digest, encrypted.Hashes);
    }

    private Request.Contest Contest(Line at, KeyId author) => new(at.Id, Dice.Pick(at.Seals.Where(line => line.Request.Body is Request.Base), at).Number);

    private Request.End End(Line at, KeyId author) => new(at.Id, at.RightOf(author) == Right.Own ? GroupLimits.Format : Dice.Of(1, 2, 2, 2));

    private Removal.Take Take(Line at, KeyId author)
    {
        var people = Enumerable.Range(0, Dice.Of(1, 1, 3)).Select(_ => Dice.Chance(30) ? at.PersonOf(author) : Dice.Pick(at.Rights.Keys)).Distinct();
        return new([.. people.Select(person => new Removal.Item(person, SinceOf(person), Dice.Of(Right.None, Right.None, Right.Read, Right.Write, Right.Manage)))]);

        ContentHash SinceOf(KeyId person)
        {
            var (admitted, raised) = (Dice.Chance(80) ? at : Dice.Pick(at.Seals)).Since.GetValueOrDefault(person);
            return Dice.Of(admitted, raised);
        }
    }

    // It strikes any device in its own name, or copies an honest person's revocation.
    private Removal.Strike Strike(Line at, KeyId author)
    {
        var own = new TestPerson(Dice.Of(Coalition.People));
        var device = Dice.Pick(at.Devices.Where(_ => Dice.Chance(40)), TestPerson.KeyOf(own.Name + Dice.Of("1", "2")));
        var copies = world.Archive.Entries.Select(entry => entry.Body).OfType<Removal.Strike>().Where(_ => Dice.Chance(20));
        return Dice.Pick(copies, Removal.Strike.Of(own.RevocationOf(device == own.Id ? TestPerson.KeyOf("lx") : device)));
    }

    private Removal.Close Close(Line at, KeyId author) => new(Dice.Pick(at.Links.Keys, Dice.Pick(at.Readers, author)));

    private ReaderCard OwnCard()
    {
        var person = new TestPerson(Dice.Of(Coalition.People));
        if (Coalition.Stolen.Count > 0 && Dice.Chance(25) && TestPerson.NameOf(Dice.Pick(Coalition.Stolen)) is var stolen) return new TestPerson(stolen[..^1]).CardOf(stolen);
        string device = Dice.Chance(85) ? person.Name + Dice.Of("1", "2") : TestPerson.NameOf(Dice.Pick(Coalition.Keys));
        return device == person.Name || Dice.Chance(10) ? person.PhraseCard : person.CardOf(device);
    }

    private byte[] Secret() => Dice.Chance(70) ? world.Archive.GroupSecret : Dice.Bytes(GroupCrypto.KeyBytes);

    private static readonly RuleBook Rules = RuleBook.TryRead(TrueBills.Rules, out _)!;
}
