using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>A parsed write that replaces the rules, if the present rules allow it. They see <paramref name="Key"/> as <c>key</c>.</summary>
internal sealed record Amendment(RuleBook Rules, string? Key) : SpaceEntry("");
