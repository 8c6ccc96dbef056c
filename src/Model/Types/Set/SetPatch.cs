using Hhs.Model.Types.Set;

namespace Hhs.Model;

/// <summary>Builds the operations that undo changes of a set, or restore an earlier version of it.</summary>
/// <remarks>
/// An undo removes an added element if it is still present, and adds a removed element if it is still absent.
/// A removed nested object cannot be restored: its id is the hash of the entry that added it, so adding it again would create a different
/// object. Edits inside a nested object can be undone while the object is in the set.
/// </remarks>
internal static class SetPatch
{
    public static IEnumerable<Literal.Map> Of(ReplicatedSet set, Patch patch)
    {
        var sights = patch.VersionsFor(set.Scope, set.Authority);
        SetView fromView = ViewOf(sights.From), toView = ViewOf(sights.To), currentView = ViewOf(sights.Now);
        foreach (var element in Changed(ReplicatedSet.ElementsKey).Select(entries => entries.Key))
        {
            bool shouldBePresent = toView.HasByHash(element);
            if (shouldBePresent == fromView.HasByHash(element) || shouldBePresent == currentView.HasByHash(element)) continue;
            if (set.Create.ContentType is not null) patch.ReportUnsupported("a set of objects");
            else if (shouldBePresent) yield return SetPayloads.Add(toView.ElementOf(element)!, set.Create.SupportBarrierAdd ? false : null);
            else yield return set.CreateDelete(element);
        }
        foreach (var entries in Changed(ReplicatedSet.ChildrenKey))
        {
            if (!currentView.HasByHash(entries.Key) || !set.TryGetChild(entries.Key, out var child)) continue;
            foreach (var operation in patch.OperationsForNested(child, entries)) yield return SetPayloads.Update(child.Id, operation);
        }

        SetView ViewOf(PatchVersion sight) => new(set, sight.At, sight.JudgedFrom) { EntryFilter = sight.Counts };

        IEnumerable<IGrouping<ContentHash, int>> Changed(string key) =>
            from entry in patch.ChangedEntries(set.Scope, set.Authority, key)
            from tag in set.Scope.TagsOf(entry, key)
            where tag.ValueAsHash is not null
            group entry by tag.ValueAsHash!.Value;
    }
}
