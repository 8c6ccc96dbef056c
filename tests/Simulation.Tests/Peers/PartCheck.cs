using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Parts;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Check that who holds a part of an object comes up with those who have all of it and shows the same, and that what was written there has come to them.</summary>
internal static class PartCheck
{
    /// <summary>What is wrong; null if nothing is.</summary>
    public static Violation? Of(PeerWorld world) => world.Phones.SelectMany(phone => phone.Objects.Select(id => Of(world, phone.Peer, id))).FirstOrDefault(wrong => wrong is not null);

    private static Violation? Of(PeerWorld world, HonestPeer phone, ContentHash id)
    {
        // Nobody claims a state with more tips than an entry can name: whoever writes next joins them.
        var founder = world.Honest[0];
        for (int tries = 0; tries < 20 && founder.Find(id)!.Replica.Log.Frontier.Count > Limits.PrevEntryHashesMax; tries++) founder.Write(id, new Team.Anything(new Random(tries)));
        // Others go on writing: what is there now has to come.
        var now = founder.Find(id)!.Replica.Log.Frontier;
        if (!world.Until(AgreedSeconds, () => Like(world, phone, id, now) is var (replica, version) && CanBeRead(replica, version) && CanBeRead(phone.Find(id)!.Replica))) return world.Unfair ?? new("part", $"{phone.Name} is not up to date with a {world.Honest[0].Find(id)!.Replica.Object!.TypeId}: {Difference(world, phone, id)}");
        var (whole, at) = Like(world, phone, id, now)!.Value;
        var held = phone.Find(id)!.Replica;
        if (phone.Acknowledged.FirstOrDefault(write => write.Object == id && !whole.Log.Contains(write.Entry)) is { Entry: var lost } && lost != default) return new("part", $"{phone.Name} has lost {lost.Short}");
        foreach (var range in new StoredPart(phone.Tab.Journal, id).Read()!.Value.Base.Ranges.Where(range => range.Collection != StateNames.Authority))
        {
            List<string> shown = PartCopy.Contents(held.Object!, held.Log.FrontierVersion, range), expected = PartCopy.Contents(whole.Object!, at, range);
            if (!shown.SequenceEqual(expected))
            {
                return new("part", $"{phone.Name} shows other {range.Collection} of a {whole.Object!.TypeId}: "
                    + $"{string.Join(", ", shown.Except(expected).Take(2))} instead of {string.Join(", ", expected.Except(shown).Take(2))}");
            }
        }
        return null;
    }

    // What its capability object says may still be on its way: then apps are told to wait.
    private static bool CanBeRead(Replica replica, DagVersion? at = null) =>
        replica.Object?.CheckReadable(at ?? replica.Log.FrontierVersion) is not Verdict.Waiting;

    private static string Difference(PeerWorld world, HonestPeer phone, ContentHash id)
    {
        var whole = world.Honest[0].Find(id)!.Replica.Log;
        return phone.Find(id)?.Durable.Frontier is not { } frontier ? "it has nothing"
            : $"{frontier.Count(tip => !whole.Contains(tip))} of {frontier.Count} entries are there alone, {whole.Frontier.Count(tip => !frontier.Contains(tip))} of {whole.Frontier.Count} missing";
    }

    // A whole replica that has what the phone has, and the version that this is; null while that lacks something.
    private static (Replica Whole, DagVersion At)? Like(PeerWorld world, HonestPeer phone, ContentHash id, Position expected)
    {
        if (!phone.IsUp || phone.Find(id)?.Durable.Frontier is not { } frontier) return null;
        foreach (var whole in world.Honest.Where(peer => peer.IsUp).Select(peer => peer.Find(id)?.Replica).OfType<Replica>())
        {
            if (whole.Log.TryVersion(frontier, out var at) && expected.All(tip => whole.Log.TryIndex(tip, out int entry) && whole.Log.Includes(at, entry))) return (whole, at);
        }
        return null;
    }

    private const double AgreedSeconds = 120;
}
