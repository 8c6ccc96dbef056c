using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>
/// Builds the collections of items that make up a space's snapshot: the space's own lists, the contents of each object in it, and its permissions.
/// </summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class SpaceStateCollections
{
    /// <summary>Returns the collections of items that make up the snapshot of a space at one version.</summary>
    /// <param name="space">The space.</param>
    /// <param name="settled">The result of applying the entries of that version.</param>
    /// <param name="since">
    /// Returns the operations that may have changed the state since a given earlier version. They are grouped by target object.
    /// A group's key is the number of the entry that added the object.
    /// </param>
    public static IEnumerable<StateCollection> Of(ReplicatedSpace space, Settlement settled, Func<DagVersion, ILookup<int, Literal.Map>> since)
    {
        var state = settled.State;
        (DagVersion Before, ILookup<int, Literal.Map> Operations)? cached = null;
        yield return new(StateNames.Members, IsKeyed: false, () => settled.Members.Select(Of)) { Source = state.Places };
        yield return new(StateNames.Open, IsKeyed: false, () => state.Open.OrderBy(open => open.Value).Select(open => Of(space.Scope.Log.HashOf(open.Key))))
        {
            Source = state.Open,
        };
        foreach (var (member, memberState) in state.Members)
        {
            string id = space.Scope.Log.HashOf(member).ToString();
            foreach (var collection in memberState.Collections)
            {
                var touched = collection.KeysChangedBy;
                yield return collection.NestedIn(id) with
                {
                    Source = memberState,
                    ChangedKeysSince = touched is null ? null : before => OperationsSince(before)[member].SelectMany(TouchedBy),
                };

                // Returns the item keys that an operation changes. The creation of an object changes all its keys, because its initial items are new too.
                IEnumerable<ReadOnlyMemory<byte>> TouchedBy(Literal.Map operation) =>
                    operation.Text("action") == "create" ? collection.Items().Select(item => item.Key) : touched!(operation);
            }
        }
        foreach (var collection in space.Capabilities?.StateAt(settled.Version) ?? []) yield return collection.NestedIn(SpacePayloads.Capabilities);

        // Cache the last result, because this is called for every object in the space with the same `before`.
        ILookup<int, Literal.Map> OperationsSince(DagVersion before)
        {
            if (cached?.Before != before) cached = (before, since(before));
            return cached.Value.Operations;
        }
    }

    private static StateItem Of(MemberDefinition member) =>
        new(default, CanonicalJson.Write(new Literal.Array(member.Id.ToString(), member.Name, member.Create)));

    private static StateItem Of(ContentHash transaction) => new(default, CanonicalJson.Write(transaction.ToString()));
}
