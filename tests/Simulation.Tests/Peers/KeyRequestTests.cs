using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Members of a private text whose keys have missed each other: their peers see to that, and then are quiet.</summary>
public sealed class KeyRequestTests
{
    private readonly PeerWorld _world = new(1);

    [Fact]
    public void Members_added_concurrently_with_a_key_rotation_get_the_new_key_without_further_writes()
    {
        HonestPeer ann = _world.AddHonest("ann"), bob = _world.AddHonest("bob");
        HonestPeer[] late = [_world.AddHonest("carol"), _world.AddHonest("dave")], all = [ann, bob, .. late];
        foreach (var peer in all[1..]) peer.Dial(ann);
        foreach (var peer in late) peer.Dial(bob);
        var id = ann.Create(new DeviceUser(ann.Tab.Journal, ann.Tab.Identity).Seal(TextPayloads.Create("notes")));
        var gone = Card.Create(new(SecretKey.Generate(SystemRandom.Instance)), new(SecretKey.Generate(SystemRandom.Instance)));
        ann.Write(id, new MemberMessages.LetIn(CardOf(bob), Right.Manage));
        ann.Write(id, new MemberMessages.LetIn(gone, Right.Read));
        foreach (var peer in all[1..]) peer.Follow(id);
        _world.Pass(20);

        ann.Tab.SetOnline(false);
        ann.Write(id, new LinkMessages.SendAway(gone.Person.KeyId.ToString()));
        ann.Write(id, new TextMessages.Insert(0, "zebras"));
        foreach (var peer in late) bob.Write(id, new MemberMessages.LetIn(CardOf(peer), Right.Read));
        _world.Pass(20);
        ann.Tab.SetOnline(true);
        Assert.True(_world.Until(60, () => late.All(peer => TextOf(peer, id) == "zebras")), string.Join(" / ", all.Select(peer => TextOf(peer, id))));

        _world.Pass(30);
        var obj = (PrivateObject)ann.Find(id)!.Replica.Object!;
        int quiet = CountOf(ann, id);
        Assert.InRange(Enumerable.Range(0, quiet).Count(entry => obj.EntryAt(entry).Needs.Count > 0), 1, 2);   // two who ask within the same moment
        _world.Pass(60);
        Assert.All(all, peer => Assert.Equal(quiet, CountOf(peer, id)));
    }

    [Fact]
    public void A_manager_is_warned_once_of_a_member_whose_removal_is_void_and_adding_that_member_gives_the_keys()
    {
        HonestPeer ann = _world.AddHonest("ann"), bob = _world.AddHonest("bob"), carol = _world.AddHonest("carol");
        var id = ann.Create(new DeviceUser(ann.Tab.Journal, ann.Tab.Identity).Seal(TextPayloads.Create("notes")));
        ann.Write(id, new MemberMessages.LetIn(CardOf(bob), Right.Manage));
        ann.Write(id, new MemberMessages.LetIn(CardOf(carol), Right.Read));
        foreach (var peer in (HonestPeer[])[bob, carol])
        {
            peer.Dial(ann);
            peer.Follow(id);
        }
        _world.Pass(20);
        List<string> warnings = [];
        ann.Tab.Logged += warnings.Add;

        bob.Tab.SetOnline(false);
        bob.Write(id, new LinkMessages.SendAway(PersonOf(carol)));
        ann.Write(id, new MemberMessages.Decide(new AccessChange.Takes(PersonOf(bob), Right.Manage)));
        bob.Tab.SetOnline(true);
        _world.Pass(60);
        bob.Write(id, new TextMessages.Insert(0, "zebras"));
        _world.Pass(60);

        Assert.Equal(("zebras", ""), (TextOf(ann, id), TextOf(carol, id)));
        Assert.EndsWith($"Add or remove each of: {PersonOf(carol)}", Assert.Single(warnings, line => line.Contains("cannot read new changes")));
        ann.Write(id, new MemberMessages.LetIn(CardOf(carol), Right.Read));
        Assert.True(_world.Until(60, () => TextOf(carol, id) == "zebras"));
    }

    private static string PersonOf(HonestPeer peer) => CardOf(peer).Person.KeyId.ToString();

    private static Card CardOf(HonestPeer peer) => new DeviceUser(peer.Tab.Journal, peer.Tab.Identity).GetOrCreate().Card;

    private static int CountOf(HonestPeer peer, ContentHash id) => peer.Find(id)!.Replica.Log.Count;

    private static string TextOf(HonestPeer peer, ContentHash id) =>
        peer.Find(id) is { } local && local.ContentsAt(local.Replica.Log.FrontierVersion) is var (said, at) ? ((ReplicatedText)said).View(at).Text : "(shut)";
}
