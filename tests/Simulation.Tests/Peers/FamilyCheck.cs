using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Further checks of a private object at rest: recovery phrases read all, used invitations are closed, removed devices keep their texts.</summary>
internal static class FamilyCheck
{
    /// <summary>What is wrong; null if nothing is.</summary>
    public static Violation? Of(PeerWorld world, Diary diary) => Phrases(world, diary) ?? Invitations(diary) ?? Removed(world, diary);

    /// <summary>A device that has written and reads no more says so. It shows its own texts, and the same after a restart.</summary>
    public static Violation? Removed(PeerWorld world, Diary diary)
    {
        foreach (var peer in world.Honest.Where(peer => diary.RightOf(peer) == Right.None))
        {
            var (local, obj) = (peer.Find(diary.Id)!, diary.At(peer)!);
            var log = obj.Scope.Log;
            int[] own = [.. Household.KeysOf(peer).SelectMany(key => obj.EntriesTagged(log.FrontierVersion, PrivateTags.Author, key.Id))
                .Where(entry => obj.EntryAt(entry).Content is not null && !diary.Notes.Contains(log.HashOf(entry)))];
            var now = local.Members!.AccessAt(log.FrontierVersion);
            var restarted = new MemberView(obj, new MemberKeys(peer.Tab.Journal, peer.Tab.Identity)).AccessAt(log.FrontierVersion);
            if (Text(now) != Text(restarted)) return new("removed", $"{peer.Name} says {Text(now)}, and after a restart {Text(restarted)}");
            if (own.Length == 0) continue;
            if (now.Access != MemberAccess.Ended) return new("removed", $"{peer.Name} has written, and is not told that it was removed");
            if (local.ContentsAt(log.FrontierVersion) is not var (said, at)) return new("removed", $"{peer.Name} has written, and shows nothing");
            int[] missing = [.. own.Where(entry => !said.Scope.Log.TryIndex(log.HashOf(entry), out int text) || !said.Scope.Log.Includes(at, text))];
            if (missing.Length > 0) return new("removed", $"{peer.Name} does not show its own texts {string.Join(", ", missing)}");
        }
        return null;

        static string Text(AccessTracker.AccessState standing) => $"{standing.Access} {standing.End} at {string.Join(' ', standing.Last?.Tips.ToArray() ?? [])}";
    }

    // A phrase on paper asks for no key, and has to open everything from a relay alone.
    private static Violation? Phrases(PeerWorld world, Diary diary)
    {
        var obj = diary.At(diary.Founder)!;
        var at = obj.Scope.Log.FrontierVersion;
        var readers = KeyRecipient.At(obj, at).Select(reader => reader.Id.ToString()).ToHashSet();
        foreach (var secret in diary.People.Concat(diary.Household.Papers).Where(secret => readers.Contains(secret.Id)))
        {
            if (new MemberView(obj, secret).At(at) is not var (said, _)) return new("phrase", $"the recovery phrase of {secret.Id} lacks the first key");
            string[] missing = [.. DiaryCheck.Texts(world, diary).Where(text => !said.Scope.Log.Contains(text)).Select(text => text.Short)];
            if (missing.Length > 0) return new("phrase", $"the recovery phrase of {secret.Id} does not open {string.Join(", ", missing.Take(5))}");
        }
        return null;
    }

    private static Violation? Invitations(Diary diary)
    {
        var obj = diary.At(diary.Founder)!;
        var at = obj.Scope.Log.FrontierVersion;
        var used = diary.Invitations.Where(link => obj.EntriesTagged(at, PrivateTags.Joined, link.Id).Count > 0);
        return used.Any(link => obj.JudgeFrom(at).IsOpen(link.Id, at)) ? new("invitation", "an invitation for one was used, and is still open") : null;
    }
}
