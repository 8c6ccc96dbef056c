namespace Hhs.Model.Types.Set;

/// <summary>Undo and restore for a set. An added element is removed if it is still present, and a removed element is added if it is still absent.</summary>
/// <remarks>
/// A removed nested object cannot be restored, because its id is the hash of the entry that added it.
/// Edits inside a nested object can be undone while the object is in the set.
/// </remarks>
internal static class SetPatch
{
    public static IEnumerable<Literal.Map> Of(ReplicatedSet set, Patch patch)
    {
        var sights = patch.Sights(set.Scope, set.Authority);
        SetView was = ViewOf(sights.From), wanted = ViewOf(sights.To), shown = ViewOf(sights.Now);
        foreach (var element in Changed(ReplicatedSet.ElementsKey).Select(about => about.Key))
        {
            bool comes = wanted.HasByHash(element);
            if (comes == was.HasByHash(element) || comes == shown.HasByHash(element)) continue;
            if (set.Create.ContentType is not null) patch.PassOver("a set of objects");
            else if (comes) yield return SetPayloads.Add(wanted.ElementOf(element)!, set.Create.SupportBarrierAdd ? false : null);
            else yield return set.DeleteOf(element);
        }
        foreach (var about in Changed(ReplicatedSet.ChildrenKey))
        {
            if (!shown.HasByHash(about.Key) || !set.TryGetChild(about.Key, out var child)) continue;
            foreach (var operation in patch.ForNested(child, about)) yield return SetPayloads.Update(child.Id, operation);
        }

        SetView ViewOf(Sight sight) => new(set, sight.At, sight.JudgedFrom) { Counted = sight.Counts };

        IEnumerable<IGrouping<ContentHash, int>> Changed(string key) =>
            from entry in patch.Changed(set.Scope, set.Authority, key)
            from tag in set.Scope.TagsOf(entry, key)
            where tag.ValueAsHash is not null
            group entry by tag.ValueAsHash!.Value;
    }
}
