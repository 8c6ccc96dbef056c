using System.Collections.Immutable;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>The state of a space with rules. Its members are the maps that the rules declare or once declared.</summary>
internal sealed record RuledState : SpaceState
{
    public RuledState(RuleBook rules) : base(Empty) => Rules = rules;

    /// <summary>The rules that judge the next entry.</summary>
    public RuleBook Rules { get; init; }

    /// <summary>The number of each transaction's retries that its author wrote, and that were void.</summary>
    public ImmutableDictionary<int, int> FailedRetries { get; init; } = ImmutableDictionary<int, int>.Empty;

    public RuledState WithFailedRetry(int transaction) =>
        this with { FailedRetries = FailedRetries.SetItem(transaction, FailedRetries.GetValueOrDefault(transaction) + 1) };

    public ItemMap ItemsOf(MemberDefinition map) => (ItemMap)Members[map.Entry];

    /// <summary>Returns this state with an empty map for each of the given maps that it lacks.</summary>
    public RuledState WithMaps(IEnumerable<MemberDefinition> maps)
    {
        var (members, places) = (Members, Places);
        foreach (var map in maps.Where(map => !Members.ContainsKey(map.Entry)))
            (members, places) = (members.Add(map.Entry, ItemMap.Empty), places.Add(map.Entry, places.Count));
        return this with { Members = members, Places = places };
    }
}
