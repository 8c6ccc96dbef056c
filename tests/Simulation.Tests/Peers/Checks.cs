using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>What has to be so among honest peers, whatever happened.</summary>
internal static class Checks
{
    /// <summary>Whether every write that was acknowledged to somebody is everywhere.</summary>
    public static bool HasArrived(PeerWorld world) => world.Honest.All(peer => peer.Acknowledged.All(write => world.Honest.All(other => other.Find(write.Object)?.Durable.Contains(write.Entry) == true)));

    /// <summary>What is not everywhere. What a damaged disk has lost comes again from others: it is lost for good where nobody has it.</summary>
    public static Violation Missing(PeerWorld world)
    {
        var writes = world.Honest.SelectMany(peer => peer.Acknowledged.Select(write => (Writer: peer, write.Object, write.Entry))).ToArray();
        string[] lost = [.. writes.Where(write => !world.Honest.Any(peer => Has(peer, write))).Select(write => $"nobody has {write.Entry.Short} of {write.Writer.Name}")];
        string[] late = [.. writes.SelectMany(write => world.Honest.Where(other => !Has(other, write)).Select(other => $"{write.Entry.Short} of {write.Writer.Name} has not come to {other.Name}"))];
        return lost.Length > 0 ? new("ledger", string.Join("; ", lost.Take(5))) : new("progress", string.Join("; ", late.Take(5)));

        static bool Has(HonestPeer peer, (HonestPeer, ContentHash Object, ContentHash Entry) write) => peer.Find(write.Object)?.Durable.Contains(write.Entry) == true;
    }

    /// <summary>All have the same entries and states, whoever judges them anew agrees, and nobody has anything left to do.</summary>
    public static Violation? AtRest(PeerWorld world, Team team)
    {
        if (world.All.Select(peer => peer.Subscribers.Wrong).FirstOrDefault(wrong => wrong is not null) is { } untold) return untold;
        if (PartCheck.Of(world) is { } different) return different;
        foreach (var phone in world.Phones) phone.Peer.Die();   // nobody rests whose claims are waited for
        // A relay, which cannot judge, goes on offering what hostile peers have left there: that waits for ten minutes.
        // So does what is in other objects that somebody was invited to.
        ContentHash[] all = [.. team.All, .. team.Shared.Where(id => world.Honest.Any(peer => peer.Find(id)?.Replica.Object is not null))];
        world.Until(660, () => world.Honest.All(peer => HasRoom(peer) && all.All(id => ((FullCopyDriver)peer.Tab.Replicas.GetOrOpen(id)).Sync?.IsIdle == true)));
        var judged = new ForeignObjects();
        foreach (var id in all)
        {
            LocalObjectOf[] copies = [.. world.Honest.Select(peer => new LocalObjectOf(peer, (FullCopyDriver)peer.Tab.Replicas.GetOrOpen(id)))];
            var first = copies[0].Replica;
            if (Array.Find(copies, copy => copy.Replica.Log.Count != first.Log.Count || !copy.Replica.Log.Frontier.Equals(first.Log.Frontier)) is { Peer: not null } other)
                return new("entries", $"{other.Peer.Name} has {other.Replica.Log.Count} entries of {(first.Object ?? other.Replica.Object)?.TypeId}, {copies[0].Peer.Name} {first.Log.Count}");
            if (copies.Select(copy => RootOf(copy.Replica)).Append(StateOf(first, first.Log.FrontierVersion, null).Head.Root).Distinct().Count() > 1) return new("roots", $"the states of {first.Object!.TypeId} differ");
            if ((VersionsCheck.Of([.. copies.Select(copy => copy.Replica)]) ?? JudgedAnew(first, judged) ?? ReadableCheck.Of(first) ?? Forged(first, world)) is { } why) return why;
            if (Array.Find(copies, copy => !copy.Object.Sync!.IsIdle) is { Peer: not null } busy)
                return new("idle", $"{busy.Peer.Name} has not come to rest: {busy.Object.Sync!.PendingEntries} entries wait");
        }
        if (world.Honest.FirstOrDefault(peer => !HasRoom(peer)) is { } full) return new("idle", $"{full.Name} still has no room for entries that wait");
        if ((SpaceCheck.Of(world, team.Open) ?? (team.Diary is { } diary ? DiaryCheck.Of(world, diary) : null)) is { } unlike) return unlike;
        if (team.Stolen is { } stolen && DiaryCheck.OfStolen(world, stolen) is { } old) return old;
        return judged[team.Guarded] is not GuardedObject ours ? null : RightsOracle.Compare(ours, judged[team.Capabilities].Scope.Log, judged[team.Capabilities].Scope.PayloadOf);
    }

    private static bool HasRoom(HonestPeer peer)
    {
        var room = peer.Tab.Replicas.WaitingEntriesBudget;
        if (!room.TryReserve(HonestPeer.Bounds.WaitingBytesOfAllMax)) return false;
        room.Free(HonestPeer.Bounds.WaitingBytesOfAllMax);
        return true;
    }

    // Nobody can write, or write again, in the name of an honest peer: but the older original's signatures fit any object and place.
    private static Violation? Forged(Replica replica, PeerWorld world)
    {
        if (replica.Rules == RuleSet.D3c0937) return null;
        for (int i = 1; i < replica.Log.Count; i++)
        {
            var entry = replica.Log.HashOf(i);
            if (replica.Object is PrivateObject && !replica.Object.Scope.PayloadOf(i).Has("content")) continue;   // members' programs hand out keys by themselves
            string? author = replica.Object!.Scope.PayloadOf(i).Text(SignedPayload.Author);
            if (world.Honest.Where(peer => peer.Tab.Identity.KeyId.ToString() == author).ToArray() is [var named, ..] all && !all.Any(peer => peer.HasWritten(entry)))
                return new("forged", $"{named.Name} has never written entry {i} of {replica.Object.TypeId}");
        }
        return null;
    }

    private readonly record struct LocalObjectOf(HonestPeer Peer, FullCopyDriver Object)
    {
        public Replica Replica => Object.Local.Replica;
    }

    private static Violation? JudgedAnew(Replica replica, ForeignObjects judged)
    {
        var again = new MemoryReplica(replica.Id, null, judged) { Replica = { ChosenRules = replica.Rules } };
        // Where a disk was damaged, an entry can stand before one that it needs, which has come again since: a replica has it wait.
        int[] left = [.. Enumerable.Range(0, replica.Log.Count)];
        while (left.Length > 0)
        {
            Judgement[] verdicts = [.. left.Select(i => again.Admit(Operations.Stored(replica, i)))];
            int[] waiting = [.. left.Where((_, at) => verdicts[at] is not Judgement.Admitted)];
            if (waiting.Length == left.Length || verdicts.Any(verdict => verdict is not (Judgement.Admitted or Judgement.Waiting)))
                return new("judged again", $"entry {waiting[0]} of {replica.Object!.TypeId}: {verdicts.First(verdict => verdict is not Judgement.Admitted)}");
            left = waiting;
        }
        judged.Add(replica.Id, again.Replica.Object!);
        return null;
    }

    // By way of an earlier state, as each replica has got there in an order of its own.
    private static ContentHash RootOf(Replica replica) => StateOf(replica, replica.Log.FrontierVersion, StateOf(replica, replica.Log.VersionOf(replica.Log.Count / 2), null)).Head.Root;

    /// <summary>An object's state at a version.</summary>
    /// <param name="replica">The object.</param>
    /// <param name="at">The version.</param>
    /// <param name="before">An earlier state from which to go on; null to begin with nothing.</param>
    public static ObjectState StateOf(Replica replica, DagVersion at, ObjectState? before)
    {
        var maker = new SnapshotBuilder(replica.Object!, at, before);
        while (!maker.Advance(1000))
        {
        }
        return maker.State!;
    }
}
