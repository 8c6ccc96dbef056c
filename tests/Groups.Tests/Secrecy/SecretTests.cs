using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Groups.Tests;

/// <summary>A group's secrets are bound to their purpose, and neither sizes nor error texts give items away.</summary>
public sealed class SecretTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_stranger_cannot_learn_a_groups_secret_by_copying_a_members_envelope_into_her_own_group()
    {
        var (eve, link) = (_network.AddDevice("eve1"), TestPerson.SecretOf("link"));
        var copied = (Request.Create)Relay.Replica.RosterLog.Create.Body;
        var body = new Request.Create(eve.Key, copied.SecretHash, [Admission.Create(eve.Secret, eve.Cards[0], new byte[GroupCrypto.KeyBytes])]);
        var create = Entry.Make(GroupType.Create(GroupEntry.Sign(default, body, eve.Secret.Signing).Bytes.Span), Position.Empty);
        var give = GroupEntry.Sign(create.Hash, new Request.Give(create.Hash, Ann.Person!.Id, Right.Manage, [], copied.Cards), eve.Secret.Signing);
        var block = Block.Of(GroupEntry.Sign(create.Hash, new RosterSeal(1, create.Hash, 0, null, create.Hash, give.Id), eve.Secret.Signing), [give]);

        var ofAnn = GroupReplica.TryOpen(create, new MemoryGroupStore(), Ann, Ann.Environment, null, out _)!;
        ofAnn.Parts.Logs.Extend(block, RosterJudge.JudgeBlock(ofAnn.Roster, block).JudgedSeal!);
        ofAnn.Actions.OpenLink(link.Signing, new(Right.Read, Uses: 1, LinkTerms.Never));

        Assert.Null(ofAnn.Parts.Secrets.GroupSecret);
        Assert.Empty(ofAnn.Parts.Logs.Requests.List.Entries);
    }

    [Fact]
    public void The_size_of_a_base_does_not_tell_the_relay_whether_a_note_is_yes_or_no()
    {
        Assert.Equal(SizeOfBaseWith("yes"), SizeOfBaseWith("no"));

        static long SizeOfBaseWith(string note)
        {
            var network = TestNetwork.Started();
            network.Ann.Take("vote", note);
            TestNetwork.RequireDone(network.Ann.Do(actions => actions.Forget()));
            return network.Relay.Replica.Parts.Logs.Files.BytesOf(network.Relay.Replica.Parts.Loader.Newest!.File);
        }
    }

    [Theory]
    [InlineData(0, 1), InlineData(31, 1), InlineData(32, 1), InlineData(GroupLimits.PieceBytes - 1, 1), InlineData(GroupLimits.PieceBytes, 2)]
    public void A_bases_text_of_zeros_keeps_its_length(int length, int pieces)
    {
        var encrypted = BaseCipher.Encrypt(new byte[length], _network.GroupSecret);
        Assert.Equal(pieces, encrypted.Pieces.Length);
        Assert.Equal(new byte[length], BaseCipher.TryDecrypt(encrypted.Digest, [.. encrypted.Pieces], _network.GroupSecret));
    }

    [Fact]
    public void A_guest_whose_link_has_false_box_keys_reads_everything_once_its_opener_is_removed()
    {
        var (mia, link, cat) = (_network.Join("mia1", Right.Manage), TestPerson.SecretOf("link"), _network.AddDevice("cat1"));
        byte[] boxes = [.. mia.Secret.Boxes.Bytes[..32], .. link.Boxes.Bytes[32..]];
        var envelope = Envelope.Create(mia.Secret, link.Signing.KeyId, boxes, _network.GroupSecret);
        var open = new Request.Open(mia.Roster.Head.Id, link.Signing.PublicKey, boxes, new(Right.Write, Uses: 1, LinkTerms.Never), envelope);
        TestNetwork.RequireDone(mia.Do(_ => mia.Replica.Parts.Wishes.Add(open.SignedBy(link.Signing, mia.Replica.Id, mia.Key), mia.Secret.Signing)));
        Ann.Do(actions => actions.EndChapter());
        Ann.Take("a");
        cat.Actions.Join(link.Signing, cat.Cards);
        _network.Sync(Relay, cat);

        Ann.Remove(mia);
        _network.Sync(Relay);
        Assert.Equal(["a"], cat.FinalSeats.Keys);
    }

    [Fact]
    public void After_forgetting_a_rules_error_in_the_review_quotes_no_erased_item()
    {
        var bob = _network.Join("bob1");
        Ann.Take("first", note: "erased name");
        string rules = TestNode.Rules.Replace("after.by == author", "old.Seats[old.Seats['first'].note].by == author", StringComparison.Ordinal);
        Ann.Replica.Add(Literal.Map.Of(("action", "rules"), ("text", rules)));
        Ann.Advance();
        _network.Settle();
        bob.Take("b");
        _network.Settle();
        Assert.Contains("erased name", $"{Assert.Single(bob.Review).Value}", StringComparison.Ordinal);

        Ann.Free("first");
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        bob.Restart();
        Assert.DoesNotContain("erased name", $"{Assert.Single(bob.Review).Value}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_relay_with_push_turned_off_deletes_the_subscription_of_a_removed_device_and_keeps_the_others()
    {
        var (bob, key) = (_network.Join("bob1"), new byte[PushSubscription.KeyBytes]);
        Relay.Environment.Push = new FakePushSender();
        Relay.Restart();
        foreach (var device in new[] { Ann, bob })
            device.Replica.Parts.Push.Subscriber.Set(new(FakePushSender.Origin + device.Name, key, new byte[PushSubscription.SecretBytes], key));
        _network.Sync(Relay, Ann, bob);
        Relay.Environment.Push = null;
        Relay.Restart();
        _network.Sync(Relay, Ann);

        TestNetwork.RequireDone(Ann.Remove(bob));
        Assert.Equal([Ann.Key.Hash], Relay.Replica.Parts.Logs.Diary.All(Note.PushSubscription).Select(note => note.Key));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;
}
