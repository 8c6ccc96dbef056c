using System.Text;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>A parsed write that replaces the rules, if the present rules allow it. Source: docs/protocol/groups.md#conflicts.</summary>
/// <param name="Rules">The new rules.</param>
/// <param name="Key">The value that the present rules see as <c>key</c>.</param>
/// <param name="Was">The hash of the rules that its author has seen, or null.</param>
internal sealed record Amendment(RuleBook Rules, string? Key, string? Was = null) : SpaceEntry("")
{
    public static Amendment Of(RuleBook rules, Literal.Map payload) => new(rules, payload.Text("key"), payload.Text("was"));

    /// <summary>Returns a payload that replaces only the given rules. Format 1 cannot say that.</summary>
    public static Literal.Map Replacing(RuleBook seen, Literal.Map payload, RuleAuthor? author) =>
        author?.Format > 1 ? payload.With("was", HashOf(seen)) : payload.Without("was");

    /// <summary>Returns the refusal if this write would replace rules that its author has not seen, or null.</summary>
    public SettledReason.RuleFails? FindConflict(RuleBook present) => Was is null || Was == HashOf(present) || Rules.Text == present.Text ? null : Conflict;

    private static string HashOf(RuleBook rules) => ContentHash.Of(Encoding.UTF8.GetBytes(rules.Text)).ToString();

    private static readonly SettledReason.RuleFails Conflict =
        EntryJudge.Refusal("Somebody else has changed the rules meanwhile. A retry replaces them, so read them first.");
}
