using Hhs.Model.Dag;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Describes all that a snapshot holds. Entries are named by their numbers in the encrypted log, which both readers share.</summary>
internal static class ContentsOutcome
{
    public static string[] Of(DecryptedContents contents, DagVersion earlier) =>
    [
        .. StateOf(contents, contents.At(contents.Outer.Scope.Log.FrontierVersion)),
        .. StateOf(contents, contents.At(earlier)).Select(line => $"earlier, {line}"),
        .. VerdictsBeforeRemovals(contents),
        .. CancelledIn(contents).Select(entry => $"{contents.Names(entry)} is cancelled"),
        .. LogOf(contents),
        .. contents.WaitingEntries.Select(entry => $"{entry} waits, with {contents.WaitingEntriesOf(contents.Outer.AuthorOf(entry)).Count} of its author"),
        .. contents.MissingEpochs.Select(epoch => $"epoch {epoch.Short} is missing"),
        $"moves {string.Join(' ', contents.Moves)}",
    ];

    // An author saw her entry before a concurrent removal made it void. The saved order must not be reused for her version.
    private static IEnumerable<string> VerdictsBeforeRemovals(DecryptedContents contents)
    {
        if (contents.Object is not ReplicatedSpace space) yield break;
        foreach (int entry in space.Settle(contents.Log.FrontierVersion).State.Unauthorized.Keys)
            yield return $"{contents.Names(entry)} was first {space.Settle(contents.Log.VersionOf(entry)).Last!.Verdict}";
    }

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

    private static IEnumerable<string> StateOf(DecryptedContents contents, DagVersion at)
    {
        yield return $"items {Outcome.ItemsOf(contents.Object!, at)}";
        if (RuledSpace.Of(contents.Object) is not { } space) yield break;
        var settled = space.Space.Settle(at);
        var state = (RuledState)settled.State;
        yield return $"sealer {Cast.NameOf(space.SealerAt(at))}, latest seals {contents.Names(space.LatestSeals(at))}";
        foreach (string line in IndexOutcome.Of(space, at)) yield return line;
        yield return $"rules {state.Rules.Text}";
        yield return $"maps {string.Join(' ', settled.Members.Select(map => (map.Name, state.ItemsOf(map).Count)))}";
        yield return $"closed {contents.Names(state.Closed)}, other void entries {contents.Names(state.Others)}";
        for (var node = settled.Last; node is not null; node = node.Before)
        {
            yield return $"{contents.Names(node.Entry)} has place {node.Place}, final {settled.IsFinal(node.Entry)}, {node.Verdict}";
            if (node.Seal == node) yield return $"the seal {contents.Names(node.Entry)} has the rights of {contents.Names(node.Authority.Tips.ToArray())}";
        }
        foreach (var (entry, count) in state.FailedRetries) yield return $"{contents.Names(entry)} has {count} failed retries";
        foreach (var (entry, device) in state.Unauthorized) yield return $"{contents.Names(entry)} by {Cast.NameOf(device)} is unauthorized";
        foreach (var open in settled.Review())
            yield return $"{open.Entry.Short} is in the review, winners {open.Winners.Count}, lost {open.Lost.Count}";
        foreach (var (entry, place) in state.Open)
        {
            var seen = space.Review.ItemsSeenBy(entry, InnerOperations.Map);
            yield return $"{contents.Names(entry)} is open at {place}, and saw the void entries {contents.Names(space.Review.NotLiveAt(entry))}";
            foreach (string key in IncrementedBy(contents, entry)) yield return $"{contents.Names(entry)} saw {key} as {seen[key]}";
        }
    }

    private static IEnumerable<string> IncrementedBy(DecryptedContents contents, int entry) =>
        ((SpaceEntry.Transact)RuledSpace.Of(contents.Object)!.EntryAt(entry)).Ops
            .Where(operation => operation.Payload.Text("action") == "increment").Select(operation => RuledPayloads.KeyOf(operation.Payload));

    private static string Names(this DecryptedContents contents, params IEnumerable<int> inner) =>
        string.Join(',', inner.Select(contents.OuterNumberOf).Order());
}
