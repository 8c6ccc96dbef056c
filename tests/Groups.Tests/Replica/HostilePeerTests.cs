using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests.Replica;

/// <summary>A modified client can neither hold up a node's downloads, nor make it keep more than its share.</summary>
public sealed class HostilePeerTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_member_who_answers_without_the_piece_does_not_keep_a_base_from_the_sealer()
    {
        var eve = Impersonate(_network.Join("eve1", Right.Read), Relay);
        _network.Disconnect(Ann);
        _network.Sync(Relay, Ann);
        Ann.Take("a");

        var forgetting = Ann.Do(actions => actions.Forget());
        AnswerAll<GetPiece>(eve, MessageCodec.WriteBlocks(isAnswer: true, []));

        TestNetwork.RequireDone(forgetting);
    }

    [Fact]
    public void A_member_who_answers_with_a_known_block_does_not_keep_a_restored_relay_from_its_seals()
    {
        var reader = _network.Join("eve1", Right.Read);
        var backup = Relay.Store.Copy();
        Ann.Take("a");
        _network.Settle();
        Relay.Restart(backup);

        var eve = Impersonate(reader, Relay, StatusOf(Ann));
        _network.Connect(Ann, Relay);
        _network.Settle();
        AnswerAll<GetChapter>(eve, MessageCodec.WriteBlocks(isAnswer: true, [PresentLogOf(Ann).BytesAt(1)]));

        Assert.Equal(PresentLogOf(Ann).Tip, PresentLogOf(Relay).Tip);
    }

    [Fact]
    public void A_member_who_claims_a_dropped_chapter_and_falls_silent_does_not_keep_a_device_from_the_base()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1", Right.Read));
        _network.Disconnect(bob);
        Ann.Take("a");
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));

        Impersonate(eve, bob, StatusOf(Ann) with { FirstChapter = 0 });
        _network.Connect(bob, Relay);
        _network.Wait(TimeSpan.FromMinutes(5));

        Assert.Equal(["a"], bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_removed_member_does_not_make_a_device_download_a_chapter_again()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        var chapter = bob.Roster.Present;
        _network.Disconnect(bob);
        foreach (string seat in (string[])["a", "b"])
        {
            Ann.Take(seat);
            _network.Settle();
        }
        var last = PresentLogOf(eve).BytesAt(PresentLogOf(eve).Count);
        Ann.Remove(eve);
        _network.Connect(bob, Relay);
        while (chapter.End is null) Assert.True(_network.DeliverOne());

        Impersonate(eve, bob).Send(MessageCodec.WriteBlocks(isAnswer: false, [last]));

        Assert.Single(bob.Replica.Parts.Logs.Chapters.CopiesOf(chapter.Id));
    }

    [Fact]
    public void A_strangers_useless_blocks_do_not_keep_a_takeover_from_a_full_relay()
    {
        _network.Disconnect(Ann);
        Relay.IsFull = true;
        var known = Relay.Replica.RosterLog.BytesAt(1);
        Impersonate(_network.AddDevice("sam1"), Relay).Send(MessageCodec.WriteBlocks(isAnswer: false, [.. Enumerable.Repeat(known, 1_000)]));

        Ann.TakeOver(Relay);
        _network.Sync(Relay, Ann);

        Assert.Equal(Ann.Roster.Reigns[^1].Id, Relay.Roster.Reigns[^1].Id);
    }

    [Fact]
    public void A_former_owner_gets_no_room_for_her_line_by_showing_a_takeover_that_the_node_follows()
    {
        var eve = _network.Join("eve1", Right.Own);
        _network.Disconnect(eve);
        eve.TakeOver(eve);
        Ann.Remove(eve);
        Ann.TakeOver(Relay);
        var connection = Impersonate(eve, Relay, StatusOf(eve) with { Takeover = StatusOf(Ann).Takeover });

        connection.Send(MessageCodec.WriteBlocks(isAnswer: true, [eve.Replica.RosterLog.BytesAt(eve.Roster.Reigns[^1].Number)]));

        Assert.All(Relay.Replica.Sync.Peers, peer => Assert.Null(peer.Side));
    }

    [Fact]
    public void An_unsealed_entry_does_not_keep_the_rest_of_its_message_in_memory()
    {
        var (eve, chapter) = (_network.Join("eve1"), Ann.Roster.Present.Id);
        _network.Disconnect(Ann);
        var small = GroupEntry.Sign(Ann.Replica.Id, new ChapterEntry.Transaction(chapter, chapter, default, default), eve.Secret.Signing);
        var refused = GroupEntry.Sign(Ann.Replica.Id, new ChapterEntry.Transaction(default, default, default, new byte[700_000]), eve.Secret.Signing);

        Impersonate(eve, Ann).Send(MessageCodec.WriteUnsealed([small.Bytes, refused.Bytes]));

        Assert.True(MemoryMarshal.TryGetArray(Assert.Single(Ann.Replica.Parts.Logs.Entries.List.Entries).Bytes, out var held));
        Assert.Equal(small.Bytes.Length, held.Array!.Length);
    }

    [Fact]
    public void A_members_key_makes_only_one_other_node_known_to_a_relay()
    {
        var eve = _network.Join("eve1", Right.Read);
        KeyId[] nodes = [.. Enumerable.Range(0, 3).Select(number => new KeyId(ContentHash.Of([(byte)number])))];

        foreach (var node in nodes)
            _network.ConnectRaw(Relay, node).Send(MessageCodec.Write(Hello with { Proofs = [KeyProof.Create(eve.Secret.Signing, Relay.Replica.Id, node)] }));

        Assert.Equal([$"{eve.Key}", $"{nodes[0]}"], MembersOn(Relay).Persons.Single(member => member.Person == $"{eve.Person!.Id}").Devices);
    }

    [Fact]
    public void A_founder_who_leaves_before_the_first_base_does_not_pass_her_group_off_as_another_owners_upgrade()
    {
        var network = new TestNetwork();
        var (ann, bob, eve) = (network.Ann, network.AddDevice("bob1"), network.AddDevice("eve1"));
        var (logs, phrase) = (network.Relay.Replica.Parts.Logs, ann.Person!.Phrase.Signing);
        Seal(phrase, new Request.Give(logs.Roster.Head.Id, bob.Person!.Id, Right.Own, [], [Admission.Create(ann.Secret, bob.Cards[0], network.GroupSecret)]));
        Seal(phrase, new Request.Give(logs.Roster.Head.Id, eve.Person!.Id, Right.Manage, [], [Admission.Create(ann.Secret, eve.Cards[0], network.GroupSecret)]));
        Seal(phrase, new Removal.Take([new(ann.Person.Id, logs.Roster.Line[0].Request, Right.None)]));
        var file = BaseCipher.Encrypt([0], network.GroupSecret);
        logs.Files.Add(file);
        Seal(eve.Secret.Signing, new Request.Base(logs.Roster.Head.Id, ChapterPlace.StartOf(default), IsNow: false, file.Digest, file.Hashes));

        Assert.Single(logs.Roster.Bases);
        Assert.Empty(MembersOn(network.Relay).Migrants);

        void Seal(SecretKey author, EntryBody body)
        {
            Assert.Null(logs.TryAddPending(GroupEntry.Sign(logs.Group, body, author), null));
            network.Relay.Advance();
        }
    }

    [Fact]
    public void The_thief_of_an_owners_device_cannot_raise_the_format_beyond_what_any_release_reads()
    {
        var thief = _network.AddDevice("ann2");
        Ann.Do(actions => actions.AddCard(thief.Cards[0]));
        var end = GroupEntry.Sign(Ann.Replica.Id, new Request.End(Ann.Roster.Head.Id, byte.MaxValue), thief.Secret.Signing);
        Impersonate(thief, Relay).Send(MessageCodec.WriteUnsealed([end.Bytes]));
        _network.Settle();

        Ann.Do(actions => actions.Strike(Ann.Person!.RevocationOf(thief.Key)));
        Ann.TakeOver(Relay);

        Assert.Null(Ann.Replica.WhyNotWritable);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private Status Hello => new(new(Relay.Replica.Id, ChapterPlace.StartOf(Relay.Replica.Id)));

    private static ChapterLog PresentLogOf(TestNode node) => node.Replica.Parts.Logs.Chapters.Of(node.Roster.Present);

    private static Status StatusOf(TestNode node) => new(node.Replica.Parts.Holdings.Progress)
    {
        HeadSeal = node.Replica.RosterLog.SealOf(node.Roster.Head),
        Takeover = node.Replica.RosterLog.SealOf(node.Roster.Reigns[^1]),
        ChapterSeal = PresentLogOf(node).TipSeal,
    };

    private static GetMemberNodes.Result MembersOn(TestNode relay)
    {
        List<ObjectEffect> effects = [];
        Assert.True(new QuotaRequests(new(relay.Replica, null!, null!, effects.Add)).TryHandle(new ObjectProtocol.Ask(new GetMemberNodes(null)), relay));
        return (GetMemberNodes.Result)((ObjectProtocol.Answered)((ObjectEffect.Answer)Assert.Single(effects)).Message).Value;
    }

    // Replaces a device by a connection whose messages the test writes.
    private RawConnection Impersonate(TestNode device, TestNode target, Status? status = null)
    {
        _network.Remove(device);
        var connection = _network.ConnectRaw(target, device.Key);
        connection.Send(MessageCodec.Write(status ?? Hello));
        return connection;
    }

    // No time passes, so the node never gets impatient.
    private void AnswerAll<TRequest>(RawConnection connection, byte[] answer)
    {
        Assert.Contains(connection.Received, message => message is TRequest);
        for (int answers = 0; answers < AnswersMax && connection.Received.TryDequeue(out var message); _network.Settle())
        {
            if (message is not TRequest) continue;
            connection.Send(answer);
            answers++;
        }
    }

    private const int AnswersMax = 100;
}
