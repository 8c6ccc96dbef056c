using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Types;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Check of a private object: who may do what is what the oracle says; those who read see the same, and all that honest ones have written; nobody else opens anything.</summary>
internal static class DiaryCheck
{
    /// <summary>What is wrong; null if nothing is.</summary>
    /// <param name="world">The peers, who have the same entries.</param>
    /// <param name="diary">The object.</param>
    public static Violation? Of(PeerWorld world, Diary diary) =>
        Rights(world, diary, out var oracle) ?? diary.Wrong ?? Reading(world, diary) ?? Secrets(diary, ObjectOf(world, diary), oracle);

    /// <summary>The same for an object whose owner's recovery phrase was stolen: there the thief reads all, and can shut out anybody.</summary>
    public static Violation? OfStolen(PeerWorld world, Diary diary) => Rights(world, diary, out _) ?? diary.Wrong ?? FamilyCheck.Removed(world, diary);

    /// <summary>The texts that honest peers were told are stored.</summary>
    public static ContentHash[] Texts(PeerWorld world, Diary diary)
    {
        var obj = ObjectOf(world, diary);
        var written = world.Honest.SelectMany(peer => peer.Acknowledged).Where(write => write.Object == diary.Id).Select(write => write.Entry);
        return [.. written.Where(text => obj.Scope.Log.TryIndex(text, out int entry) && obj.EntryAt(entry).Content is not null)];
    }

    private static Violation? Rights(PeerWorld world, Diary diary, out PrivateOracle oracle)
    {
        var obj = ObjectOf(world, diary);
        var log = obj.Scope.Log;
        oracle = new(obj.Id, obj.Scope.PayloadOf(0));
        for (int i = 1; i < Math.Min(log.Count, EntriesMax); i++)
        {
            if (!oracle.Admits(obj.Scope.PayloadOf(i), log.HeaderOf(i).PrevEntryHashes)) return new("members", $"entry {i} is admitted, and not by the oracle");
            oracle.Add(log.HashOf(i), obj.Scope.PayloadOf(i), log.HeaderOf(i).PrevEntryHashes);
        }
        return oracle.Difference(obj) is { } different ? new("members", different) : null;
    }

    /// <summary>Honest peers that have to read it: those that were let in for good, and whoever else may.</summary>
    public static IEnumerable<HonestPeer> Readers(PeerWorld world, Diary diary)
    {
        var obj = ObjectOf(world, diary);
        var readers = KeyRecipient.At(obj, obj.Scope.Log.FrontierVersion).Select(reader => reader.Id).ToHashSet();
        return world.Honest.Where(peer => diary.Members.Contains(peer) || Household.KeysOf(peer).Any(key => readers.Contains(key.Signing.KeyId.Hash)));
    }

    /// <summary>Who can open what an honest peer has written just now, and may not read by all that this one knows; null if nobody.</summary>
    public static Violation? LeakOf(Diary diary, string author, PrivateObject obj, int entry)
    {
        if (obj.EntryAt(entry).Content is not { Epoch: var epoch }) return null;
        var readers = KeyRecipient.At(obj, obj.Scope.Log.FrontierVersion).Select(reader => reader.Id.ToString()).Append(author).ToHashSet();
        if (diary.Hostile.Any(one => readers.Contains(one.Id))) return null;   // he may give it to anybody
        return diary.Hostile.Concat(diary.Devices).FirstOrDefault(one => !readers.Contains(one.Id) && PrivateOperations.KeysOf(obj, one).SeedOf(epoch) is not null) is { } other
            ? new("secret", $"{(diary.IsHonest(other.Id) ? "an honest peer" : "somebody")} who may not read can open at once what stands on {string.Join(", ", obj.Scope.Log.PrevOf(entry).ToArray())} of {entry}") : null;
    }

    /// <summary>A reader that does not see all honest texts, or sees another state; null if there is none.</summary>
    public static Violation? Reading(PeerWorld world, Diary diary)
    {
        var written = Texts(world, diary);
        var states = new HashSet<ContentHash>();
        foreach (var peer in Readers(world, diary))
        {
            var local = peer.Find(diary.Id)!;
            if (local.ContentsAt(local.Replica.Log.FrontierVersion) is not var (said, at)) return new("reading", $"{peer.Name} may read, and lacks the first key");
            string[] missing = [.. written.Where(text => !said.Scope.Log.Contains(text)).Select(text => text.Short)];
            if (missing.Length > 0) return new("reading", $"{peer.Name} does not see {string.Join(", ", missing.Take(5))}");
            if (states.Add(StateOf(said, at)) && states.Count > 1) return new("reading", $"{peer.Name} sees another state of a {said.TypeId}");
        }
        return null;
    }

    // What an honest author has written is opened by whoever might read by all that the author knew, or was let in beside that or later; and by nobody else.
    private static Violation? Secrets(Diary diary, PrivateObject obj, PrivateOracle oracle)
    {
        var log = obj.Scope.Log;
        HashSet<int>[] known = [.. Enumerable.Range(0, oracle.Count).Select(KnownAt)];
        var views = new Dictionary<int, PrivateOracle.View>();
        int[] honest = [.. Enumerable.Range(0, oracle.Count).Where(entry => diary.IsHonest(oracle.AuthorOf(entry)))];
        MemberSecret[] hostile = [.. diary.Hostile, .. diary.Links.Select(link => link.Secret)];
        foreach (var secrets in (MemberSecret[][])[hostile, .. diary.Devices.Select(device => (MemberSecret[])[device])])
        {
            var keys = new Keyring(obj, secrets);
            keys.CatchUp();
            // What somebody who is not honest may read, he may have given to anybody.
            string[] readers = [.. secrets.Concat(hostile).Select(secret => secret.Id).Distinct()];
            foreach (int entry in honest)
            {
                if (obj.EntryAt(entry).Content is not { Epoch: var epoch } || keys.CreationEntryOf(epoch) is not { } maker) continue;
                if (!readers.Any(reader => Reads(reader, entry) || honest.Reverse().Any(other => IsLetInBy(reader, other, entry, maker))))
                    return new("secret", $"entry {entry} is opened by {(secrets.Length == 1 ? "an honest peer" : "somebody")} who may not read it");
            }
        }
        return null;

        HashSet<int> KnownAt(int entry)
        {
            var all = oracle.HistoryOf(entry).ToHashSet();
            // What nobody has any more was lost with a disk.
            foreach (var tip in diary.Knew.GetValueOrDefault(log.HashOf(entry)) ?? [])
                if (log.TryIndex(tip, out int number) && number < oracle.Count) all.UnionWith(oracle.HistoryOf(number));
            if (entry > 0) all.Remove(entry);
            return all;
        }

        // Somebody who had the key knew him as a reader, and still would if he had known as much as the author of the entry.
        bool IsLetInBy(string reader, int other, int entry, int maker) => !known[entry].Contains(other) && (other == maker || known[other].Contains(maker)) && Reads(reader, other)
            && (known[other].IsSupersetOf(known[entry]) || HasAccess(oracle.From([.. known[other], .. known[entry]]), reader));

        bool Reads(string key, int entry)
        {
            if (!views.TryGetValue(entry, out var view)) views.Add(entry, view = oracle.From(known[entry]));
            return view.Of(key) >= Right.Read || view.IsUsable(key);
        }

        // A member who has not heard that an open link is spent still gives it keys.
        static bool HasAccess(PrivateOracle.View view, string key) => view.Of(key) >= Right.Read || view.Open(key) is not null;
    }

    private static ContentHash StateOf(ReplicatedObject said, DagVersion at) => ObjectState.Of(said, at).Head.Root;

    private static PrivateObject ObjectOf(PeerWorld world, Diary diary) => (PrivateObject)world.Honest[0].Find(diary.Id)!.Replica.Object!;

    private const int EntriesMax = 200;   // each question walks all again
}
