using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Groups.Tests;

/// <summary>The bytes of a real group with each kind of message, and most kinds of entry. Fuzzing begins with them.</summary>
internal sealed class GroupSamples
{
    private static readonly Lazy<GroupSamples> Instance = new(() => new());
    private readonly TestNetwork _network = new();
    private readonly List<byte[]> _sent = [];

    private GroupSamples()
    {
        _network.OnSend = (_, _, bytes) => _sent.Add(bytes);
        _network.Connect(Ann, _network.Relay);
        var bob = _network.Join("bob1", Right.Manage);
        bob.Take("a", "a note");
        bob.TakeQuietly("c");
        AddPushMessages(bob);
        bob.Do(actions => actions.AddCard(bob.Person!.CardOf("bob2")));
        bob.Do(actions => actions.Strike(bob.Person!.RevocationOf(TestPerson.KeyOf("bob2"))));
        var link = _network.Invite(Ann);
        Ann.Do(actions => actions.CloseLink(link.KeyId));
        Ann.Do(actions => actions.EndChapter());
        Fork(bob);
        Ann.Do(actions => actions.TakeOver(Ann.Person!.Phrase.Signing, _network.Relay.Key));
        Ann.Do(actions => actions.Take(bob.Person!.Id, Right.None));
    }

    public static GroupSamples All => Instance.Value;

    public ContentHash Group => _network.Create.Hash;

    public Literal CreatePayload => _network.Create.Payload;

    public IEnumerable<byte[]> Messages => _sent.DistinctBy(bytes => (bytes[0], bytes.Length));

    public IEnumerable<Block> Blocks =>
        Parsed.OfType<GroupMessage.Blocks>().SelectMany(blocks => blocks.Items).DistinctBy(block => (block.Request.Body.Kind, block.Bytes.Length));

    public IEnumerable<GroupEntry> Entries => Parsed.SelectMany(message => message.SignedEntries).DistinctBy(entry => (entry.Body.Kind, entry.Bytes.Length));

    public GroupItems Items => Ann.Final!;

    public byte[] BaseText => BaseCodec.Write(Ann.Replica.Parts.Reader.Final!.State);

    public byte[] FoundersEnvelope => ((Request.Create)Ann.Replica.RosterLog.Create.Body).Cards[0].Envelope.ToArray();

    /// <summary>The padded plaintext of each write.</summary>
    public IEnumerable<byte[]> PlainWrites => Ann.Replica.Parts.Reader.History().Select(each =>
    {
        var plain = each.Write.Plain.Write(new());
        return plain.Fixed(new byte[ContentCipher.PaddedLength(plain.Length) - plain.Length]).ToArray();
    });

    /// <summary>Returns the reason why an entry would not count at the group's end, or nothing.</summary>
    public string? Judge(GroupEntry entry) =>
        entry.Body is ChapterEntry ? new ChapterClaims().WhyNot(entry, Ann.Roster, Ann.Roster.Head.Number)?.Detail : RosterJudge.Judge(Ann.Roster, entry, 0).Why.Detail;

    private TestNode Ann => _network.Ann;

    private IEnumerable<GroupMessage> Parsed => _sent.Select(bytes => MessageCodec.TryRead(Group, bytes, out _)!);

    private void AddPushMessages(TestNode bob)
    {
        var key = new byte[PushSubscription.KeyBytes];
        var subscription = new PushSubscription("https://push.example/bob", key, new byte[PushSubscription.SecretBytes], key);
        _sent.AddRange([MessageCodec.Write(new GroupMessage.PushRequest(subscription)), MessageCodec.Write(new GroupMessage.PushRequest(null))]);
        _sent.AddRange([MessageCodec.Write(new GroupMessage.PushReply(PushVerdict.On, key)), MessageCodec.Write(GroupMessage.PushReply.Unavailable)]);
        _sent.Add(MessageCodec.Write(new GroupMessage.Seen(bob.Replica.Parts.Holdings.Progress.Next!)));
    }

    private void Fork(TestNode bob)
    {
        var backup = _network.Relay.Store.Copy();
        _network.Disconnect(Ann);
        bob.Free("a");
        _network.Settle();
        _network.Relay.Restart(backup);
        _network.Connect(Ann, _network.Relay);
        Ann.Take("b");
        _network.Settle();
        _network.Connect(bob, _network.Relay);
        _network.Settle();
    }
}
