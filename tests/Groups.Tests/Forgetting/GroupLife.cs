using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>The sizes of a <see cref="GroupLife"/>. <c>Items</c> of the transactions add an item that stays. The others add and delete one in turn.</summary>
internal sealed record LifeShape(int Members, int Departures, int Transactions, int Items, int Days)
{
    /// <summary>A new group in which as many members have written as many items, too recently for any node to drop a chapter.</summary>
    public LifeShape Fresh() => new(Members, Departures: 0, Transactions: Items, Items, Days: 7);
}

/// <summary>Lets a group age on a virtual clock. Each member joins by a link of her own, and each who is removed is replaced.</summary>
/// <remarks>
/// The relay, the founder's device and one member's device are real replicas, and write keys and bases and drop chapters by themselves.
/// The other members' entries are signed here, with the founder's copy of the key. The benchmark <c>group-years</c> uses this class too.
/// </remarks>
internal sealed class GroupLife
{
    private readonly LifeShape _shape;
    private readonly List<Author> _members;
    private readonly Random _random = new(1);
    private (Author Holder, string Key)? _shortLived;
    private int _joined, _departures, _items;

    public GroupLife(LifeShape shape)
    {
        _shape = shape;
        Device = Network.Join("bob1");
        OpenLink = Network.Invite(Network.Ann, uses: GroupLimits.LinkUsesMax);
        _members = [.. new[] { Network.Ann, Device }.Select(node => new Author(node.Secret, node.Person!, node))];
        while (_members.Count < shape.Members) Join();
    }

    public TestNetwork Network { get; } = TestNetwork.Started();

    /// <summary>The device of a member who is no manager, and is online from the first day.</summary>
    public TestNode Device { get; }

    /// <summary>An invitation for newcomers. <see cref="RunUntil"/> replaces it if a removal has closed it.</summary>
    public SecretKey OpenLink { get; private set; }

    public int Transactions { get; private set; }

    /// <summary>Goes on until the group has had so many transactions.</summary>
    public void RunUntil(int transactions)
    {
        while (Transactions < transactions)
        {
            Transactions++;
            while (_departures < DueOf(_shape.Departures)) ReplaceMember();
            Transact();
            Network.Wait(TimeSpan.FromDays(_shape.Days) / _shape.Transactions);
        }
        if (!Network.Ann.Roster.FindReader(OpenLink.KeyId)!.IsOpen) OpenLink = Network.Invite(Network.Ann, uses: GroupLimits.LinkUsesMax);
        int items = Device.Final![Map]!.Count, expected = _items + (_shortLived is null ? 0 : 1);
        if (items != expected) throw new InvalidOperationException($"the group has {items} items instead of {expected}");
    }

    private long DueOf(int total) => (long)total * Transactions / _shape.Transactions;

    private void Transact()
    {
        var (author, key) = (_members[_random.Next(_members.Count)], $"{_random.NextInt64():x16}");
        var item = Literal.Map.Of(("by", $"{author.Person.Id}"), ("note", $"This is note {key}. Does anybody mend bicycles?"));
        if (_items < DueOf(_shape.Items))
        {
            _items++;
            Write(author, GroupPayloads.Put(key, item));
        }
        else if (_shortLived is var (holder, held))
        {
            _shortLived = null;
            Write(holder, GroupPayloads.Delete(held));
        }
        else
        {
            _shortLived = (author, key);
            Write(author, GroupPayloads.Put(key, item));
        }
    }

    private void Write(Author author, Literal.Map operation)
    {
        if (author.Node is { } node)
        {
            node.Write([], operation);
            return;
        }
        var (device, relay) = (author.Device.Signing.KeyId, Network.Relay.Replica);
        byte[] json = JsonText.Write(SpacePayloads.Transact([], [(Map, operation)], isReviewed: true));
        var write = new PlainWrite(device, Transactions, new byte[PlainWrite.NonceBytes], json);
        var after = relay.Parts.Logs.Entries.Claims.TipOf(device) ?? relay.PresentChapter;
        Seal(TransactionCipher.Encrypt(write, relay.PresentChapter, after, Network.Ann.Replica.PresentKey!), author);
    }

    private void ReplaceMember()
    {
        var candidates = _members.FindAll(member => member.Node is null && member != _shortLived?.Holder);
        var leaving = candidates[_random.Next(candidates.Count)];
        TestNetwork.RequireDone(Network.Ann.Do(actions => actions.Take(leaving.Person.Id, Right.None)));
        _members.Remove(leaving);
        _departures++;
        Join();
    }

    private void Join()
    {
        string name = $"member {++_joined}";
        var (guest, link) = (new Author(TestPerson.SecretOf($"{name}'s device"), new(name), Node: null), Network.Invite(Network.Ann));
        byte[] seed = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(seed);
        ReaderCard[] cards = [guest.Person.CardOf(guest.Device), guest.Person.PhraseCard];
        var join = new Request.Join(Network.Relay.Roster.Head.Id, link.PublicKey, [.. cards.Select(card => Admission.Create(guest.Device, card, seed))]);
        Seal(join.SignedBy(link, Network.Create.Hash, guest.Device.Signing.KeyId), guest);
        _members.Add(guest);
    }

    private void Seal(EntryBody body, Author author)
    {
        var entry = GroupEntry.Sign(Network.Create.Hash, body, author.Device.Signing);
        if (Network.Relay.Replica.Parts.Logs.TryAddPending(entry, from: null) is { } why) throw new InvalidOperationException(why.Detail);
        Network.Relay.Advance();
        Network.Settle();
    }

    /// <summary>The founder, the running member, and two others, because one who holds a short-lived item cannot leave.</summary>
    public const int MembersMin = 4;

    private const string Map = "Seats";

    private sealed record Author(MemberSecret Device, TestPerson Person, TestNode? Node);
}
