using Hhs.Actors.Attachments;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>An owner's call to forget also reaches the deletions and attachments that her device has not seen being written.</summary>
public sealed class ErasureReachTests
{
    private readonly TestNetwork _network = new();
    private readonly FakeAttachmentKeeper _keeper = new();

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_call_erases_an_item_that_a_member_has_deleted_while_the_owners_device_was_away(bool hasStalePeer)
    {
        _network.Sync(Relay, Ann);
        var (bob, cat) = (_network.Join("bob1", Right.Manage), _network.Join("cat1"));
        bob.Take("b", "a secret");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        if (hasStalePeer) Ann.Take("a");
        _network.Settle();

        _network.Disconnect(Ann);
        _network.Disconnect(cat);
        if (hasStalePeer) bob.Do(actions => actions.EndChapter());
        bob.Free("b");
        _network.Settle();

        if (hasStalePeer) _network.Connect(Ann, cat);
        var call = Ann.Do(actions => actions.Forget());
        _network.Sync(Relay, Ann);

        TestNetwork.RequireDone(call);
        var parts = Ann.Replica.Parts;
        Assert.Null(parts.Loader.Origin!.TryLoad(parts.Logs.Files)!.Items["Seats"]!["b"]);
        Assert.Empty(Ann.Replica.History());
    }

    [Fact]
    public void A_call_erases_the_attachments_that_an_earlier_drop_of_the_same_chapters_has_spared()
    {
        _network.Sync(Relay, Ann);
        var bob = _network.Join("bob1");
        (Relay.Environment.Attachments, _keeper.Payer) = (_keeper, bob.Key);
        _network.Inject(Ann, Relay, MessageCodec.Write(new GroupMessage.Attachments(Relay.Roster.Present.Id, [Photo.Id], [])));
        Ann.Take("a");
        _network.Settle();

        Relay.IsFull = true;
        Relay.Advance();
        _network.Sync(Relay);
        var chapter = Relay.Replica.Parts.Holdings.First;
        Assert.Equal(Relay.Roster.Present, chapter);
        Assert.Empty(_keeper.Deleted);

        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(Relay);

        Assert.Equal(chapter, Relay.Roster.Present);
        Assert.Equal([Photo.Id], _keeper.Deleted);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_call_erases_the_attachment_of_an_item_that_the_owners_device_knows_only_from_a_base(bool isFounder)
    {
        var put = SpacePayloads.Transact([], [("Seats", GroupPayloads.Put("a", Literal.Map.Of(("photo", Photo.ToLiteral()))))], isReviewed: true);
        var empty = GroupItems.Empty(RuleBook.TryRead("""{ "maps": { "Seats": { "fields": { "photo": "map" }, "add": {}, "remove": {} } } }""", out _)!);
        Ann.Restart(new());
        Ann.Do(actions => actions.Found(new GroupState(empty.Judge(put, new($"{Ann.Person!.Id}", "own", [])).After, [])));
        (Relay.Environment.Attachments, _keeper.Payer) = (_keeper, Ann.Key);
        _network.Sync(Relay, Ann);
        var owner = isFounder ? Ann : _network.Join("ola1", Right.Own);
        if (!isFounder) _network.Disconnect(Ann);
        Assert.NotNull(owner.Final!["Seats"]!["a"]);

        owner.Free("a");
        TestNetwork.RequireDone(owner.Do(actions => actions.Forget()));
        _network.Sync(Relay);

        Assert.Equal([Photo.Id], _keeper.Deleted);
    }

    [Fact]
    public void An_erased_write_that_its_author_dismisses_leaves_her_store()
    {
        _network.Sync(Relay, Ann);
        var bob = _network.Join("bob1");
        _network.Disconnect(bob, Relay);
        _network.Connect(bob, Ann);
        _network.Disconnect(Ann, Relay);
        var write = bob.Take("b", "a secret");
        bob.Free("b");
        _network.Settle();
        _network.Disconnect(bob);
        _network.Sync(Relay, Ann);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(Relay, bob);
        Assert.Equal(Outbox.OutcomeUnknown, bob.Review[write]);
        Assert.True(HasSecret());

        bob.Replica.Dismiss(write);
        bob.Advance();

        Assert.False(HasSecret());

        bool HasSecret()
        {
            var cipher = new LocalCipher(bob.Secret, bob.Replica.Id, _network);
            return bob.Store.Records.Any(record => cipher.TryDecrypt(record).AsSpan().IndexOf("a secret"u8) >= 0);
        }
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static readonly Attachment Photo = Attachment.Create(ContentHash.Of("photo"u8), new byte[32], "fern.jpg", size: 5, "image/jpeg", preview: null);
}
