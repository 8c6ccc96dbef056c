using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>The rules and the items of a group at one place of its order. Its members are the maps that the rules declare or once declared.</summary>
internal record GroupSpaceState : SpaceState
{
    public GroupSpaceState(RuleBook rules) : base(Empty) => Rules = rules;

    /// <summary>The rules that judge the next entry.</summary>
    public RuleBook Rules { get; init; }

    public ItemMap ItemsOf(MemberDefinition map) => (ItemMap)Members[map.Entry];

    public GroupSpaceState WithItems(MemberDefinition map, ItemMap items) => this with { Members = Members.SetItem(map.Entry, items) };

    /// <summary>Returns this state with an empty map for each of the given maps that it lacks.</summary>
    public GroupSpaceState WithMaps(IEnumerable<MemberDefinition> maps)
    {
        var (members, places) = (Members, Places);
        foreach (var map in maps.Where(map => !Members.ContainsKey(map.Entry)))
            (members, places) = (members.Add(map.Entry, ItemMap.Empty), places.Add(map.Entry, places.Count));
        return this with { Members = members, Places = places };
    }
}
