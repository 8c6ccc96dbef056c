using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Command that brings back the late texts of a removal. Afterwards they count, no honest text has gone, and all rights are the same.</summary>
/// <param name="Diary">The object, which is told what is wrong.</param>
/// <param name="Person">Whose latest removal is meant; null for any removal or closing.</param>
/// <param name="Random">Chooses among those.</param>
internal sealed record CheckedRestoring(Diary Diary, string? Person, Random Random) : IMemberCommand
{
    public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
    {
        why = default;
        var obj = members.Outer;
        int[] removals = [.. All(obj).Where(entry => obj.EntryAt(entry).Changes.Any(IsMeant))];
        if (removals.Length == 0) return [];
        int removal = Person is null ? removals[Random.Next(removals.Length)] : removals[^1];
        var entries = new MemberMessages.RestoreTexts([obj.Scope.Log.HashOf(removal)]).Entries(members, on, out why);
        return entries is null ? null : Checked(entries, obj, removal);
    }

    private bool IsMeant(AccessChange change) => Person is null ? change is AccessChange.Takes or AccessChange.Closes : change is AccessChange.Takes(var person, _) && person == Person;

    private IEnumerable<Literal.Map> Checked(IEnumerable<Literal.Map> entries, PrivateObject obj, int removal)
    {
        var log = obj.Scope.Log;
        string[] rights = RightsIn(obj);
        int[] kept = [.. TextsThatCount(obj, log.FrontierVersion), .. LateTexts(obj, removal)];
        string? wrong = "the rules refuse an entry";
        try
        {
            foreach (var entry in entries) yield return entry;
            string[] changed = [.. RightsIn(obj).Except(rights).Select(now => $"now {now}"), .. rights.Except(RightsIn(obj)).Select(was => $"before {was}")];
            int[] missing = [.. kept.Except(TextsThatCount(obj, log.FrontierVersion))];
            wrong = changed.Length > 0 ? string.Join("; ", changed) : missing.Length > 0 ? $"the texts {string.Join(", ", missing)} do not count" : null;
        }
        finally
        {
            if (wrong is not null) Diary.Found(new("late texts", $"after those of entry {removal} were brought back, {wrong}"));
        }
    }

    // A later removal can keep them out, too: then nothing is promised.
    private IEnumerable<int> LateTexts(PrivateObject obj, int removal)
    {
        var log = obj.Scope.Log;
        var isAfter = All(obj).ToLookup(entry => log.Includes(log.VersionOf(entry), removal));
        if (isAfter[true].Any(entry => entry != removal && RightsJudge.RevocationTags.Any(key => obj.Scope.TagsOf(entry, key).Any()))) return [];
        var without = log.MinimalVersionOf(isAfter[false]);
        var removed = obj.EntryAt(removal).Changes.OfType<AccessChange.Takes>().Select(taking => taking.Person).ToHashSet();
        return TextsThatCount(obj, without)
            .Where(text => obj.CardOf(obj.AuthorOf(text), without) is { } card && removed.Contains(card.Person.KeyId.ToString()));
    }

    private int[] TextsThatCount(PrivateObject obj, DagVersion from)
    {
        var judge = obj.JudgeFrom(from);
        return [.. obj.Scope.Log.EntriesBetween(DagVersion.Empty, from)
            .Where(entry => obj.EntryAt(entry).Content is not null && Diary.IsHonest(obj.AuthorOf(entry)) && judge.Counts(entry))];
    }

    private static string[] RightsIn(PrivateObject obj)
    {
        var at = obj.Scope.Log.FrontierVersion;
        var members = MemberList.Of(obj, at).Persons.Select(one => $"{one.Person} may {one.Right} by {string.Join(' ', one.Devices)}");
        return [.. members, .. KeyRecipient.At(obj, at).Select(reader => $"{reader.Id} is given keys")];
    }

    private static IEnumerable<int> All(PrivateObject obj) => Enumerable.Range(0, obj.Scope.Log.Count);
}
