using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Describes all that a snapshot holds. Entries are named by their numbers in the encrypted log, which both readers share.</summary>
internal static class ContentsOutcome
{
    public static string[] Of(DecryptedContents contents, DagVersion earlier) =>
    [
        $"items {Outcome.ItemsOf(contents.Object!, contents.At(contents.Outer.Scope.Log.FrontierVersion))}",
        $"earlier items {Outcome.ItemsOf(contents.Object!, contents.At(earlier))}",
        .. CancelledIn(contents).Select(entry => $"{contents.Names(entry)} is cancelled"),
        .. LogOf(contents),
        .. contents.WaitingEntries.Select(entry => $"{entry} waits"),
        .. contents.MissingEpochs.Select(epoch => $"epoch {epoch.Short} is missing"),
        $"moves {string.Join(' ', contents.Moves)}",
    ];

    private static IEnumerable<int> CancelledIn(DecryptedContents contents) =>
        contents.Counts(contents.Log.FrontierVersion) is { } counts ? Enumerable.Range(0, contents.Log.Count).Where(entry => !counts(entry)) : [];

    private static IEnumerable<string> LogOf(DecryptedContents contents)
    {
        var (inner, outer) = (contents.Log, contents.Outer.Scope.Log);
        yield return $"heads {contents.Names(inner.FrontierVersion.Tips.ToArray())}";
        for (int entry = 0; entry < outer.Count; entry++)
        {
            var version = outer.VersionOf(entry);
            if (contents.IsFullyDecrypted(version)) yield return $"{entry} has the heads {contents.Names(contents.At(version).Tips.ToArray())}";
            if (!inner.TryIndex(outer.HashOf(entry), out int own)) continue;
            yield return $"{entry} follows {contents.Names(inner.PrevOf(own).ToArray())}";
            foreach (var tag in inner.TagsOf(own)) yield return $"{entry} has the tag {tag.Key} {tag.Value}";
            if (contents.MayMentionAttachment(own)) yield return $"{entry} mentions an attachment";
        }
    }

    private static string Names(this DecryptedContents contents, params IEnumerable<int> inner) =>
        string.Join(',', inner.Select(contents.OuterNumberOf).Order());
}
