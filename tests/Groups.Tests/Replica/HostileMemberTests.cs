using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests.Replica;

/// <summary>A member gains nothing from an undone line's seals, or from false keys. The sealer can keep a takeover back.</summary>
public sealed class HostileMemberTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void False_keys_do_not_keep_a_managers_key_from_a_full_relay()
    {
        var aliases = Array.ConvertAll(["eve1", "fay1", "gus1", "hal1"], name => _network.Join(name, Right.Read));
        var leaving = _network.Join("ivy1", Right.Read);
        Ann.Take("a");
        _network.Settle();
        foreach (var node in aliases.Append(Ann)) _network.Disconnect(node);
        Relay.IsFull = true;
        TestNetwork.RequireDone(leaving.Remove(leaving));
        var key = new ChapterEntry.Key(Relay.Roster.Present.Id, Relay.Roster.Readers.First().Point, new byte[32 * Relay.Roster.ReaderCount]);
        foreach (var alias in aliases)
            Show(alias, Relay, StatusOf(alias)).Send(MessageCodec.WriteUnsealed([GroupEntry.Sign(Relay.Replica.Id, key, alias.Secret.Signing).Bytes]));
        Assert.Equal(aliases.Length, Relay.Replica.Parts.Logs.Chapters.Of(Relay.Roster.Present).KeyBlocks.Count);

        Ann.Free("a");
        _network.Sync(Relay, Ann);

        Assert.Empty(Ann.FinalSeats);
    }

    [Fact]
    public void A_member_cannot_choose_by_a_late_key_what_she_has_written_before_a_deadline()
    {
        var (eve, leaving) = (_network.Join("eve1"), _network.Join("ivy1", Right.Read));
        foreach (var node in new[] { eve, Ann }) _network.Disconnect(node);
        TestNetwork.RequireDone(leaving.Remove(leaving));
        var (chapter, connection) = (Relay.Roster.Present, Show(eve, Relay, StatusOf(eve)));
        var after = chapter.Id;
        byte[][] seeds = [[.. Enumerable.Repeat((byte)1, 32)], [.. Enumerable.Repeat((byte)2, 32)]];
        Bet("heads", number: 1, seeds[0]);
        Bet("tails", number: 2, seeds[1]);
        _network.Wait(TimeSpan.FromMinutes(1));

        byte[] points = [.. Relay.Roster.ReadersAt(chapter.Start).SelectMany(reader => reader.Point.ToArray())];
        Send(new KeyBoxes(chapter.Id, points, eve.Environment.Multiply).TryCreate(seeds[1])!);
        Bet("late", number: 3, seeds[1]);
        _network.Sync(Relay, Ann);

        Assert.Equal(["late"], Ann.FinalSeats.Keys);
        Assert.Single(Ann.Replica.Parts.Reader.History(), each => each.Write.Device == eve.Key);
        var (feed, fed) = (new FeedReader(Ann.Replica.Parts), new List<FeedWrite>());
        for (var page = FeedPage.Start; page.Next == FeedNext.Now; fed.AddRange(page.Writes)) page = feed.Read(new(page.End, null));
        Assert.Equal(["late"], fed.SelectMany(write => write.Changes).Select(change => change.Key));

        void Bet(string seat, long number, byte[] seed)
        {
            var put = GroupPayloads.Put(seat, Literal.Map.Of(("by", $"{eve.Person!.Id}"), ("note", "")));
            var write = PlainWrite.Create(eve.Secret, Relay.Replica.Id, number, JsonText.Write(SpacePayloads.Transact([], [("Seats", put)], isReviewed: true)));
            after = Send(TransactionCipher.Encrypt(write, chapter.Id, after, GroupCrypto.ChapterKey(chapter.Id, seed, _network.GroupSecret)));
        }

        ContentHash Send(ChapterEntry body)
        {
            var entry = GroupEntry.Sign(Relay.Replica.Id, body, eve.Secret.Signing);
            connection.Send(MessageCodec.WriteUnsealed([entry.Bytes]));
            return entry.Id;
        }
    }

    [Fact]
    public void A_member_who_shows_an_undone_seal_holds_up_a_devices_writes_only_once()
    {
        var (bob, eve) = (_network.Join("bob1", Right.Own), _network.Join("eve1"));
        _network.Disconnect(bob);
        Ann.TakeOver(Relay);
        for (int links = 0; links < 8; links++) _network.Invite(Ann);
        var undone = StatusOf(eve);
        for (int terms = 0; terms < 2; terms++) TestNetwork.RequireDone(bob.TakeOver(Relay));
        _network.Sync(Relay, bob);
        Assert.False(Ann.Roster.Has(undone.Takeover!.Id));

        Show(eve, Ann, undone);
        Ann.Take("a");
        for (int writes = 0; writes < 6; writes++)
        {
            eve.Take($"{writes}");
            _network.Wait(TimeSpan.FromSeconds(20));
        }

        Assert.Contains("a", Ann.FinalSeats.Keys);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_former_owner_gets_no_room_for_her_line_by_showing_a_takeover_that_has_lost(int terms)
    {
        var (bob, eve) = (_network.Join("bob1", Right.Own), _network.Join("eve1", Right.Own));
        _network.Disconnect(eve);
        eve.TakeOver(eve);
        Ann.Remove(eve);
        _network.Wait(TimeSpan.FromMinutes(1));
        _network.Disconnect(bob);
        Ann.TakeOver(Relay);
        var ofAnn = StatusOf(Ann).Takeover!;
        bob.TakeOver(Relay);
        var ofBob = StatusOf(bob).Takeover!;
        if (terms == 2) bob.TakeOver(Relay);
        _network.Sync(Relay, bob);
        var lost = Assert.Single([ofAnn, ofBob], takeover => !Relay.Roster.Has(takeover.Id));

        var connection = Show(eve, Relay, StatusOf(eve) with { Takeover = lost });
        connection.Send(MessageCodec.WriteBlocks(isAnswer: true, [eve.Replica.RosterLog.BytesAt(eve.Roster.Reigns[^1].Number)]));

        Assert.All(Relay.Replica.Sync.Peers, peer => Assert.Null(peer.Side));
    }

    [Fact]
    public void A_takeover_that_was_kept_back_for_a_year_still_undoes_the_writes_of_that_year()
    {
        var bob = _network.Join("bob1", Right.Manage);
        _network.Disconnect(Ann);
        Ann.TakeOver(Relay);
        var takeover = Ann.Roster.Reigns[^1];
        bob.Take("a");
        TestNetwork.RequireDone(bob.Do(actions => actions.OpenLink(TestPerson.SecretOf("late link").Signing, new(Right.Read, 1, LinkTerms.Never))));
        _network.Wait(TimeSpan.FromDays(365));
        _network.Disconnect(bob);

        var connection = _network.ConnectRaw(bob, Relay.Key);
        connection.Send(MessageCodec.Write(StatusOf(Ann)));
        var blocks = Enumerable.Range(takeover.Number, Ann.Roster.Head.Number - takeover.Number + 1).Select(Ann.Replica.RosterLog.BytesAt);
        connection.Send(MessageCodec.WriteBlocks(isAnswer: true, [.. blocks]));

        Assert.Equal(takeover.Id, bob.Roster.Reigns[^1].Id);
        Assert.Empty(bob.FinalSeats);
    }

    [Fact]
    public void A_final_write_without_a_review_is_listed_if_it_is_sealed_again_behind_a_rival()
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        Array.ForEach([Ann, eve], device => _network.Disconnect(device));
        var backup = Relay.Store.Copy();
        var put = GroupPayloads.Put("a", Literal.Map.Of(("by", $"{bob.Person!.Id}"), ("note", "")));
        bob.Replica.Add(SpacePayloads.Transact([], [("Seats", put)], isReviewed: false));
        bob.Advance();
        _network.Settle();
        var final = Relay.Replica.Parts.Logs.Chapters.Of(Relay.Roster.Present).AllEntries().Last();

        Relay.Restart(backup);
        eve.Take("a");
        _network.Sync(Relay, eve);
        Show(eve, Relay, StatusOf(eve)).Send(MessageCodec.WriteUnsealed([final.Bytes]));
        _network.Sync(Relay, bob);
        _network.FollowSealer();

        Assert.Equal($"{eve.Person!.Id}", bob.FinalSeats["a"]);
        Assert.Equal($"{bob.Person.Id}", bob.UndoneSeats.GetValueOrDefault("a"));
    }

    [Theory]
    [InlineData("a later one")]
    [InlineData("one twice")]
    [InlineData("one of the roster")]
    public void A_member_cannot_feign_a_fork_by_a_true_block_out_of_turn(string misfit)
    {
        var (bob, eve) = (_network.Join("bob1"), _network.Join("eve1"));
        _network.Disconnect(bob);
        foreach (string seat in new[] { "a", "b", "c" })
        {
            eve.Take(seat);
            _network.Settle();
        }
        var log = eve.Replica.Parts.Logs.Chapters.Of(eve.Roster.Present);
        var (next, later) = (log.BytesAt(log.Count - 2), log.BytesAt(log.Count - 1));
        TestNetwork.RequireDone(Ann.Do(actions => actions.EndChapter()));
        var connection = Show(eve, bob, StatusOf(eve));
        connection.Send(MessageCodec.WriteBlocks(isAnswer: true, [eve.Replica.RosterLog.BytesAt(eve.Roster.Head.Number)]));
        var chapter = bob.Roster.Chapters[^2];

        connection.Send(MessageCodec.WriteBlocks(isAnswer: false, misfit switch
        {
            "a later one" => [later],
            "one twice" => [next, next],
            _ => [next, eve.Replica.RosterLog.BytesAt(1), later],
        }));

        Assert.False(bob.Replica.Parts.Logs.DroppedSeals.Contradict(chapter, bob.Replica.Parts.Reader.Final!.Place));
    }

    [Theory]
    [InlineData("a", """{"\ud800":"\udc00"}""")]
    [InlineData("""\ud800""", "{}")]
    [InlineData("""\u0000""", """{"":[-0,-0.0,1e21,1e-7,5e-324,1e-400,1.7976931348623157e308,9007199254740993]}""")]
    [InlineData("""\ud83d\ude00""", """{"\ue000":1,"\ud83d\ude00":2,"\"":3,"\\":4,"\n":"\u007f\u2028","a":1,"a":2}""")]
    [InlineData("a", """{"10":1,"9":2,"a":{"null":true},"b":[0,1,2,3,4,5,6,7,8,9,10,11,12]}""")]
    public void No_item_that_a_writer_spells_by_hand_makes_a_base_differ_from_its_state(string key, string value)
    {
        const string Rules = """{ "maps": { "M": { "fields": { "v": "map" }, "add": { "Anybody.": "true" } } } }""";
        string put = $$"""{"action":"put","key":"{{key}}","value":{"v":{{value}} } }""";
        string json = $$"""{"action":"transact","onConflict":"void","require":[],"ops":[{"member":"M","payload":{{put}} }]}""";
        var write = OpenedWrite.TryParse(default, PlainWrite.Create(Ann.Secret, default, 1, Encoding.UTF8.GetBytes(json)))!;
        var (verdict, items) = GroupItems.Empty(RuleBook.TryRead(Rules, out _)!).Judge(write.Transaction, Ann.Roster.AuthorAt(Ann.Key, 0));
        Assert.True(verdict.IsLive);

        var loaded = BaseCodec.TryRead(BaseCodec.Write(new(items, new())));

        Assert.Equal(items["M"]!.Items, loaded!.Items["M"]!.Items);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static Status StatusOf(TestNode node) => new(new(node.Roster.Head.Id, null))
    {
        HeadSeal = node.Replica.RosterLog.SealOf(node.Roster.Head),
        Takeover = node.Replica.RosterLog.SealOf(node.Roster.Reigns[^1]),
    };

    private RawConnection Show(TestNode device, TestNode target, Status status)
    {
        var connection = _network.ConnectRaw(target, device.Key);
        connection.Send(MessageCodec.Write(status));
        return connection;
    }
}
