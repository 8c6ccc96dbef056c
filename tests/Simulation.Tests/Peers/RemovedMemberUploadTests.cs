using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;
using static Hhs.Simulation.Tests.Peers.BackDatedLog;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Ann owns a private text, and syncs through a relay. Eve is a manager until a test removes her, and writes on an old version.</summary>
[Trait("Category", "Long")]
public sealed class RemovedMemberUploadTests
{
    private static readonly MemberSecret Eve = SecretOf(1), EvesPhone = SecretOf(2), Bob = SecretOf(3), BobsPhone = SecretOf(4), Link = SecretOf(5);

    private readonly PeerWorld _world = new(1) { ChecksBudgets = false };
    private readonly HonestPeer _ann, _relay;
    private readonly ContentHash _id;
    private readonly BackDatedLog _old;

    public RemovedMemberUploadTests()
    {
        _ann = _world.AddHonest("ann");
        _id = _ann.Create(UserOf(_ann).Seal(TextPayloads.Create("notes")));
        _ann.Write(_id, new MemberMessages.LetIn(Card.Create(Eve, EvesPhone), Right.Manage));
        _ann.Write(_id, new MemberMessages.LetIn(Card.Create(Bob, BobsPhone), Right.Write));
        string byLink = SignedStatement.Sign(AccessChange.OpeningStatement(_id, Right.Write, 100), AccessChange.OpeningProtocol, Link.Signing);
        Decide(new AccessChange.OpenLink(Link.Signing.PublicKey, Link.Boxes, Right.Write, 100, byLink));
        _old = new(_ann.Find(_id)!);
        _relay = AddPeer();
        Connect(_ann, _relay);
    }

    [Fact]
    public void A_removed_member_uploads_one_allowance_in_spite_of_restarts_and_new_devices()
    {
        RemoveEve();
        var junk = _old.Junk(EvesPhone, 5);
        var sender = Upload(junk, _relay);
        Assert.Equal(3, CountAt(_relay, junk));
        Assert.True(_relay.Tab.Replicas.ProgressOf(_id) is { Peers: 2, IsSynced: true });
        long traffic = sender.Traffic;
        Pass(15);
        Assert.InRange(sender.Traffic - traffic, 0, 2_000);

        Restart(_relay);
        var card = _old.Decide(EvesPhone, new AccessChange.AddDevice(Card.Create(Eve, SecretOf(10))));
        var more = _old.Junk(SecretOf(10), 1, card);
        Upload([card, .. more], _relay);
        Assert.Equal((3, 1, 0), (CountAt(_relay, junk), CountAt(_relay, card), CountAt(_relay, more)));
        _ann.Write(_id, new TextMessages.Insert(0, "zebras"));
        AssertConverge(_ann, _relay);
    }

    [Fact]
    public void Invented_guests_share_one_allowance_even_if_a_removed_manager_removes_them()
    {
        RemoveEve();
        Decide(new AccessChange.Closes(Link.Id));
        List<Entry> changes = [], junk = [];
        for (int i = 0; i < 5; i++)
        {
            var (person, device) = (SecretOf(10 + i), SecretOf(20 + i));
            var join = _old.Join(person, device, Link);
            changes.AddRange(join, _old.Decide(EvesPhone, new AccessChange.Takes(person.Id, Right.Read), join));
            junk.AddRange(_old.Junk(device, 1, join));
        }
        Upload([.. changes, .. junk], _relay);
        Assert.Equal((10, 3), (CountAt(_relay, changes), CountAt(_relay, junk)));
        AssertConverge(_ann, _relay);
    }

    [Fact]
    public void The_allowances_of_many_removed_persons_have_a_total()
    {
        var policy = PolicyOf(_relay);
        policy.Judge([_old.Decide(EvesPhone, new AccessChange.Closes(Link.Id))], null, null);
        var skipped = Enumerable.Range(0, 9).Select(i =>
        {
            var (person, device) = (SecretOf(10 + i), SecretOf(20 + i));
            var join = _old.Join(person, device, Link);
            Entry[] entries = [_old.Decide(EvesPhone, new AccessChange.Takes(person.Id, Right.Read)), join, .. _old.Junk(device, 1, join, 960_000)];
            return policy.Judge(entries, null, null).Skipped.Count;
        });
        Assert.Equal([0, 0, 0, 0, 0, 0, 0, 0, 1], skipped.ToArray());
    }

    [Fact]
    public void A_guests_writes_that_arrive_with_the_join_need_no_allowance()
    {
        var device = SecretOf(11);
        var join = _old.Join(SecretOf(10), device, Link);
        Assert.Empty(PolicyOf(_relay).Judge([join, .. _old.Junk(device, 4, join)], null, device.Signing.KeyId).Skipped);
    }

    [Fact]
    public void Honest_peers_converge_with_a_relay_that_takes_everything_even_if_the_removed_member_has_removed_its_key()
    {
        var released = AddPeer();
        released.Tab.Replicas.IsChosenPeer = _ => true;
        Connect(_ann, released);
        RemoveEve();
        var slander = _old.Decide(EvesPhone, new AccessChange.Takes($"{released.Tab.Identity.KeyId}", Right.Read));
        var junk = _old.Junk(EvesPhone, 5, slander);
        Connect(Upload([slander, .. junk], _relay), released);
        Assert.Equal(5, CountAt(_relay, junk));
        AssertConverge(_ann, _relay, released);
        Assert.True(_ann.Tab.Replicas.ProgressOf(_id) is { IsSynced: true, Untaken: 0 });
    }

    [Fact]
    public void A_chosen_peer_is_not_trusted_after_its_removal_and_does_not_hold_up_the_sync()
    {
        var evesNode = AddPeer();
        Decide(new AccessChange.AddDevice(Card.Create(Eve, new(evesNode.Tab.Identity))));
        RemoveEve();
        var junk = _old.Junk(EvesPhone, 5);
        Import(evesNode, junk);
        Connect(_ann, evesNode);
        Assert.Equal(3, CountAt(_ann, junk));
        Assert.True(_ann.Tab.Replicas.ProgressOf(_id) is { Peers: 2, IsSynced: true, Untaken: 0 });
    }

    [Theory]
    [InlineData("device")]
    [InlineData("phrase")]
    [InlineData("link")]
    public void An_unknown_node_delivers_the_history_of_a_members_entry_and_nothing_after_it(string signer)
    {
        RemoveEve();
        var before = _old.Junk(EvesPhone, 6);
        var honest = signer switch
        {
            "device" => _old.Junk(BobsPhone, 1, before[^1], bytes: 4)[0],
            "phrase" => _old.Decide(Bob, new AccessChange.Strikes(DeviceRevocation.Create(Bob, BobsPhone.Id)), before[^1]),
            _ => _old.Join(SecretOf(10), SecretOf(11), Link, before[^1]),
        };
        var after = _old.Junk(EvesPhone, 1, honest);
        Upload([.. before, honest, .. after], _relay);
        Assert.Equal((1, 0), (CountAt(_relay, honest), CountAt(_relay, after)));
        AssertConverge(_ann, _relay);
    }

    [Fact]
    public void A_members_entry_that_is_copied_onto_other_predecessors_does_not_vouch_for_them()
    {
        RemoveEve();
        var junk = _old.Junk(EvesPhone, 5);
        Literal[] copied = [_old.Junk(BobsPhone, 1, bytes: 4)[0].Payload, _old.Join(SecretOf(10), SecretOf(11), Link).Payload];
        var judged = PolicyOf(_relay).Judge([.. junk, .. copied.Select(payload => Entry.Make(payload, [junk[^1].Hash]))], null, null);
        Assert.Equal([false, false, false, false], judged.Skipped.Select(skipped => skipped.IsWanted));
    }

    [Fact]
    public void A_members_word_for_undelivered_entries_ends_with_that_members_removal()
    {
        RemoveEve();
        var junk = _old.Junk(EvesPhone, 4);
        var policy = PolicyOf(_relay);
        Assert.True(policy.Judge([.. junk, .. _old.Junk(BobsPhone, 1, junk[^1], bytes: 4)], null, null).Skipped[^1].IsWanted);
        policy.Judge([_old.Decide(new(_ann.Tab.Identity), new AccessChange.Takes(Bob.Id, Right.Read))], null, null);
        Assert.Single(policy.Judge(junk, null, null).Skipped);
    }

    [Fact]
    public void A_member_who_came_after_the_junk_refills_an_empty_relay()
    {
        RemoveEve();
        Import(_ann, _old.Junk(EvesPhone, 5));
        var (cy, empty) = (AddPeer(), AddPeer());
        _ann.Write(_id, new MemberMessages.LetIn(UserOf(cy).GetOrCreate().Card, Right.Write));
        Import(_ann, _old.Junk(EvesPhone, 1));
        Connect(cy, _relay);
        Connect(cy, empty);
        AssertConverge(_ann, cy, empty);
    }

    [Fact]
    public void A_device_whose_member_key_is_not_its_nodes_key_converges_without_a_write()
    {
        var cy = AddPeer();
        var memberKey = new MemberKeys(cy.Tab.Journal, cy.Tab.Identity).Add(new SeededRandom(11));
        _ann.Write(_id, new MemberMessages.LetIn(Card.Create(SecretOf(10), memberKey), Right.Read));
        RemoveEve();
        Import(cy, _old.Junk(EvesPhone, 5));
        int entries = cy.Find(_id)!.Replica.Log.Count;
        Connect(cy, _relay);
        Pass(30);
        AssertConverge(_ann, cy, _relay);
        Assert.Equal(entries + 1, cy.Find(_id)!.Replica.Log.Count);
    }

    [Fact]
    public void Skipped_entries_are_fetched_at_once_when_an_owner_undoes_the_removal()
    {
        var removal = _old.Decide(new(_ann.Tab.Identity), new AccessChange.Takes(Eve.Id, Right.Read));
        Upload([removal], _relay);
        var late = _old.Junk(EvesPhone, 5);
        Upload(late, _relay);
        Assert.Equal(3, CountAt(_ann, late));
        Decide(new AccessChange.UndoEntry(removal.Hash));
        Assert.Equal(5, CountAt(_ann, late));
    }

    [Fact]
    public void A_removal_that_turns_out_void_lets_the_members_skipped_entries_through()
    {
        Upload([_old.Decide(EvesPhone, new AccessChange.Takes(Bob.Id, Right.Read))], _relay);
        var late = _old.Junk(BobsPhone, 5);
        Upload(late, _relay);
        Assert.Equal(3, CountAt(_ann, late));
        Upload([_old.Decide(new(_ann.Tab.Identity), new AccessChange.Takes(Eve.Id, Right.Read))], _relay);
        Assert.Equal(5, CountAt(_ann, late));
    }

    [Fact]
    public void Two_devices_that_revoke_each_other_both_reach_the_members()
    {
        var tablet = SecretOf(10);
        var card = _old.Decide(BobsPhone, new AccessChange.AddDevice(Card.Create(Bob, tablet)));
        var first = _old.Decide(BobsPhone, new AccessChange.Strikes(DeviceRevocation.Create(Bob, tablet.Id)), card);
        var second = _old.Decide(tablet, new AccessChange.Strikes(DeviceRevocation.Create(Bob, BobsPhone.Id)), card);
        Upload([card, first], _relay);
        Upload([second], _relay);
        Assert.Equal(2, CountAt(_ann, first, second));
    }

    [Fact]
    public void A_thief_cannot_use_up_the_allowance_of_the_phrase_or_of_another_person()
    {
        RemoveEve();
        Decide(new AccessChange.Takes(Bob.Id, Right.Read));
        int[] sizes = [.. Enumerable.Range(0, 12).Select(halvings => (512 << 10) >> halvings), 4, 4, 4];
        Entry[] junk = [.. sizes.SelectMany(bytes => _old.Junk(BobsPhone, 1, bytes: bytes))];
        Upload(junk, _relay);
        Assert.Equal(0, CountAt(_relay, junk[^1]));
        Entry[] others = [_old.Decide(Bob, new AccessChange.Strikes(DeviceRevocation.Create(Bob, BobsPhone.Id))), .. _old.Junk(EvesPhone, 1)];
        Upload(others, _relay);
        Assert.Equal(2, CountAt(_ann, others));
    }

    [Fact]
    public void Entries_that_a_member_imports_need_no_allowance()
    {
        RemoveEve();
        var late = _old.Junk(EvesPhone, 5);
        Import(_ann, late);
        Pass();
        Assert.Equal(5, CountAt(_relay, late));
    }

    [Fact]
    public void A_history_beyond_the_noted_predecessors_is_vouched_for_after_a_further_download()
    {
        var history = new VouchedHistory(_ann.Find(_id)!.Replica.Log);
        List<Header> chain = [new(_id, [_id])];
        while (chain.Count < VouchedHistory.HashesMax + 10) chain.Add(new(_id, [chain[^1].Hash]));
        history.Vouch([chain[^1].Hash], Bob.Id);
        Download();
        Assert.Null(history.VoucherOf(chain[0].Hash));
        Download();
        Assert.All(chain, header => Assert.Equal(Bob.Id, history.VoucherOf(header.Hash)));

        void Download()
        {
            foreach (var header in chain)
            {
                if (history.VoucherOf(header.Hash) is { } key) history.Vouch(header.PrevEntryHashes, key);
                else history.AddSkipped(header);
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Honest_peers_converge_after_random_uploads_writes_and_restarts(int seed)
    {
        var random = new Random(seed);
        var (cy, dan, otherRelay) = (AddPeer(), AddPeer(), AddPeer());
        HonestPeer[] members = [_ann, cy, dan], all = [.. members, _relay, otherRelay];
        _ann.Write(_id, new MemberMessages.LetIn(UserOf(cy).GetOrCreate().Card, Right.Write));
        _ann.Write(_id, new MemberMessages.LetIn(Card.Create(SecretOf(10), new MemberKeys(dan.Tab.Journal, dan.Tab.Identity).Add(new SeededRandom(11))), Right.Write));
        cy.Dial(otherRelay);
        dan.Dial(otherRelay);
        dan.Dial(_relay);
        RemoveEve();
        for (int step = 0; step < 5; step++)
        {
            if (seed % 2 == 0) otherRelay.Tab.Replicas.IsChosenPeer = _ => true;
            var sender = AddPeer();
            Import(sender, _old.Junk(EvesPhone, random.Next(1, 40), bytes: 40_000));
            foreach (var target in random.GetItems(all, 2)) sender.Dial(target);
            _world.Pass(random.NextDouble());
            if (random.Next(2) == 0) members[random.Next(members.Length)].Write(_id, new TextMessages.Insert(0, "z"));
            _world.Pass(random.NextDouble());
            Restart(all[random.Next(all.Length)]);
        }
        Pass(60);
        AssertConverge(all);
        Assert.True(_world.Until(30, () => members.All(peer => peer.Tab.Replicas.ProgressOf(_id) is { IsSynced: true, Untaken: 0 })));
    }

    private static DeviceUser UserOf(HonestPeer peer) => new(peer.Tab.Journal, peer.Tab.Identity);

    private UploadPolicy PolicyOf(HonestPeer peer)
    {
        var local = peer.Tab.Replicas.GetOrOpen(_id).Local!;
        return new(local, (PrivateObject)local.Replica.Object!, _ => false);
    }

    private void RemoveEve() => Decide(new AccessChange.Takes(Eve.Id, Right.Read));

    private void Decide(AccessChange change)
    {
        _ann.Write(_id, new MemberMessages.Decide(change));
        Pass();
    }

    private HonestPeer AddPeer()
    {
        var peer = _world.AddHonest($"peer{_world.All.Count}");
        peer.Follow(_id);
        return peer;
    }

    private void Restart(HonestPeer peer)
    {
        peer.Die();
        peer.Restart();
        peer.Follow(_id);
        _world.Pump();
    }

    private void Connect(HonestPeer from, HonestPeer to)
    {
        from.Dial(to);
        Pass();
    }

    // Returns the sender, which is a new node whose key the object does not know.
    private HonestPeer Upload(IEnumerable<Entry> entries, HonestPeer to)
    {
        var sender = AddPeer();
        Import(sender, entries);
        Connect(sender, to);
        return sender;
    }

    private void Import(HonestPeer peer, IEnumerable<Entry> entries)
    {
        var scope = _ann.Find(_id)!.Replica.Object!.Scope;
        var known = _ann.Tab.Journal.ReadIndex(_id).Select((row, index) => Entry.Make(scope.PayloadOf(index), row.Header.PrevEntryHashes));
        Entry[] all = [.. known, .. entries];
        peer.Tab.Loop.Post(() => peer.Tab.Replicas.GetOrOpen(_id).Handle(new ObjectProtocol.Take(all), new TaskCompletionSource<object>()));
        _world.Pump();
        Assert.Equal(all.Length, CountAt(peer, all));
    }

    // The default is far less than the 30 seconds after which skipped entries are requested again anyway.
    private void Pass(int seconds = 8)
    {
        _world.Pump();
        _world.Pass(seconds);
        Assert.Null(_world.Unfair);
    }

    private int CountAt(HonestPeer peer, params IEnumerable<Entry> entries) => entries.Count(entry => peer.Tab.Journal.Contains(_id, entry.Hash));

    private void AssertConverge(params HonestPeer[] peers) =>
        Assert.True(_world.Until(10, () => peers.DistinctBy(peer => peer.Find(_id)?.Replica.Log.Frontier).Count() == 1));
}
