using Hhs.Model;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types.Set;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Types that a team's objects can be of. Behind an <c>@</c> the version of the original whose rules they follow.</summary>
internal static class TeamTypes
{
    private static readonly string[] Ours = [.. RandomOperations.Types.Where(type => !RuleSet.IsTypeScriptType(type))];
    private static readonly string[] OfOriginals = [.. RuleSet.TypeScriptVersions.Select(rules => $"{SetType.Id}@{rules.Name}")];

    /// <summary>Those that can have an authority.</summary>
    public static readonly string[] Guarded = [.. Ours, .. OfOriginals];

    public static readonly string[] Open = [.. Ours, .. OfOriginals, .. Enumerable.Repeat(SpaceType.Id, 4)];

    /// <summary>The type's id, and the rules; null for types of ours.</summary>
    public static (string TypeId, RuleSet? Rules) Read(string type) => type.Split('@') is [var id, var rules] ? (id, RuleSet.Find(rules)) : (type, null);
}
