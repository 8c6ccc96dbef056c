using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Gives each name of a map a member of the space, whether or not any rules declare the name.</summary>
/// <remarks>No entry adds a map. So the members' numbers are negative, to differ from those of entries. They are local, and decide nothing.</remarks>
internal sealed class MapNames
{
    private readonly Dictionary<string, MemberDefinition> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<ContentHash, MemberDefinition> _byId = [];
    private readonly List<MemberDefinition> _all = [];

    public MemberDefinition this[string name] => _byName.GetValueOrDefault(name) ?? Add(name);

    /// <summary>The maps, in the order in which their names were first used.</summary>
    public IReadOnlyList<MemberDefinition> All => _all;

    /// <summary>Returns a member that no state has, for a name that is not worth keeping.</summary>
    public static MemberDefinition Unknown(string name) => new(int.MinValue, default, name, Type, Create, NoPermissions);

    public MemberDefinition At(int number) => _all[~number];

    public MemberDefinition? Find(string name) => _byName.GetValueOrDefault(name);

    public MemberDefinition? Find(ContentHash id) => _byId.GetValueOrDefault(id);

    private MemberDefinition Add(string name)
    {
        var map = new MemberDefinition(~_all.Count, GroupPayloads.MapId(name), name, Type, Create, NoPermissions);
        _byName.Add(name, map);
        _byId.Add(map.Id, map);
        _all.Add(map);
        return map;
    }

    // An explanation carries this to other nodes of a cluster, which accept only a few kinds of dictionary.
    private static readonly Dictionary<string, string> NoPermissions = [];
    private static readonly RecordType Type = new();
    private static readonly Literal.Map Create = RecordPayloads.Create("");
}
