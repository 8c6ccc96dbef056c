using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Text;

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
        var obj = (SealedObject)ann.Find(id)!.Replica.Object!;
        int quiet = CountOf(ann, id);
        Assert.InRange(Enumerable.Range(0, quiet).Count(entry => obj.EntryAt(entry).Needs.Count > 0), 1, 2);   // two who ask within the same moment
        _world.Pass(60);
        Assert.All(all, peer => Assert.Equal(quiet, CountOf(peer, id)));
    }

    private static Card CardOf(HonestPeer peer) => new DeviceUser(peer.Tab.Journal, peer.Tab.Identity).GetOrCreate().Card;

    private static int CountOf(HonestPeer peer, ContentHash id) => peer.Find(id)!.Replica.Log.Count;

    private static string TextOf(HonestPeer peer, ContentHash id) =>
        peer.Find(id) is { } local && local.ContentsAt(local.Replica.Log.FrontierVersion) is var (said, at) ? ((ReplicatedText)said).View(at).Text : "(shut)";
}
