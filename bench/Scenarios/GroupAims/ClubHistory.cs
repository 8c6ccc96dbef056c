using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Groups.Tests;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Bench.GroupAims;

/// <summary>Writes the logs of a group under the rules of samples/Coop, with a seal for each entry.</summary>
/// <remarks>Only the founder's replica runs. The guests' entries are signed here, with her copy of the key.</remarks>
internal sealed class ClubHistory
{
    private readonly MemoryGroupStore _store = new();
    private readonly GroupReplica _replica;
    private readonly List<Author> _members = [new(Founder.Signing, PersonOf(0))];
    private SecretKey? _link;
    private int _joined;
    private long _writes;

    private ClubHistory()
    {
        // A second passes with each write, because the founder pauses between two bases.
        var environment = new GroupEnvironment(
            () => [Founder], () => DateTimeOffset.UtcNow, () => TimeSpan.FromSeconds(_writes), SystemRandom.Instance, (_, _) => { });
        _replica = GroupReplica.TryOpen(Create, _store, new GroupView(Create.Hash, SystemRandom.Instance), environment, snapshot: null, out _)!;
        Decide(_replica.Actions.Found(Town.Rules));
    }

    public static MemberSecret Founder { get; } = SecretOf("device 0");

    public static Entry Create { get; } =
        Entry.Make(GroupCreate.PayloadOf(Founder, CardsOf(0, Founder), Founder.Signing.KeyId, new byte[GroupCrypto.KeyBytes]), Position.Empty);

    /// <summary>Returns the logs. The founder writes bases by herself, and a further one before the last <paramref name="since"/> posts.</summary>
    public static MemoryGroupStore Write(GroupShape shape, int? since)
    {
        var history = new ClubHistory();
        for (int post = 0; post < shape.Posts; post++)
        {
            while (history._joined < Math.Min(shape.Guests, 1 + (2L * shape.Guests * post / shape.Posts))) history.Join(++history._joined);
            if (post == shape.Posts * 3 / 4 && shape.Guests > 0) history.RemoveFirstGuest();
            if (post == shape.Posts - since) history.WriteBase();
            history.Post(post, isReply: post % 5 == 4 && post < shape.Posts - GroupScreen.PageSize);
        }
        return history._store;
    }

    public static string PersonOf(int member) => SecretOf($"person {member}").Id;

    private void Join(int guest)
    {
        if (_link is null || _replica.Roster.FindReader(_link.KeyId)!.UsesLeft == 0)
        {
            _link = SecretOf($"link {guest}").Signing;
            Decide(_replica.Actions.OpenLink(_link, new(Right.Write, GroupLimits.LinkUsesMax, LinkTerms.Never)));
        }
        var device = SecretOf($"device {guest}");
        byte[] seed = new byte[SecretKey.SeedBytes];
        _link.CopySeedTo(seed);
        var join = new Request.Join(_replica.Roster.Head.Id, _link.PublicKey, [.. CardsOf(guest, device).Select(card => Admission.Create(device, card, seed))]);
        Seal(join.SignedBy(_link, Create.Hash, device.Signing.KeyId), device.Signing);

        var author = new Author(device.Signing, PersonOf(guest));
        _members.Add(author);
        Put(author, "People", author.Person, Literal.Map.Of(("name", $"Guest {guest}")));
    }

    private void RemoveFirstGuest()
    {
        Decide(_replica.Actions.Take(KeyId.Parse(_members[1].Person), Right.None));
        _members.RemoveAt(1);
    }

    private void WriteBase()
    {
        Decide(_replica.Actions.EndChapter());
        if (_replica.Roster.Present.Bases.Count == 0) _replica.Parts.BaseWriter.Write(_replica.Parts.Reader.Final!.Start, _replica.PresentKey!);
        _replica.Advance();
    }

    private void Post(int number, bool isReply)
    {
        var author = _members[number % _members.Count];
        var post = Literal.Map.Of(("by", author.Person), ("at", number), ("text", Town.TextOf(number)));
        Put(author, "Posts", Town.KeyOf(number), isReply ? post.With("replyTo", Town.KeyOf(number - 4)) : post);
    }

    private void Put(Author author, string map, string key, Literal.Map item)
    {
        var (device, chapter) = (author.Device.KeyId, _replica.PresentChapter);
        byte[] json = JsonText.Write(SpacePayloads.Transact([], [(map, GroupPayloads.Put(key, item))], isReviewed: true));
        var write = new PlainWrite(device, ++_writes, new byte[PlainWrite.NonceBytes], json);
        Seal(TransactionCipher.Encrypt(write, chapter, _replica.Parts.Logs.Entries.Claims.TipOf(device) ?? chapter, _replica.PresentKey!), author.Device);
    }

    private void Seal(EntryBody body, SecretKey author)
    {
        if (_replica.Parts.Logs.TryAddPending(GroupEntry.Sign(Create.Hash, body, author), from: null) is { } why) throw new HhsException(why);
        _replica.Advance();
    }

    private void Decide(Wish wish)
    {
        _replica.Advance();
        if (wish.Error is { } why) throw new HhsException(why);
    }

    private static ReaderCard[] CardsOf(int member, MemberSecret device)
    {
        var person = SecretOf($"person {member}");
        return [ReaderCard.Of(Card.Create(person, device)), ReaderCard.OfPhrase(Owner.Create(person))];
    }

    private static MemberSecret SecretOf(string name) => new(SecretKey.FromSeed(ContentHash.Of(System.Text.Encoding.UTF8.GetBytes(name)).ToBytes()));

    private sealed record Author(SecretKey Device, string Person);
}
