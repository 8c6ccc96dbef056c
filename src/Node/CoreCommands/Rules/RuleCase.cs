using Hhs.Model.Settling;

namespace Hhs.Node;

/// <summary>A sample transaction or amendment for <c>hhs rules test</c>.</summary>
/// <param name="Name">The name in the report.</param>
/// <param name="Rules">The rules that judge the case.</param>
/// <param name="Author">The writer.</param>
/// <param name="Maps">The items of each declared map before the case.</param>
/// <param name="Operations">The transaction's operations. An amendment has none.</param>
/// <param name="Amendment">The new text and the key of an amendment, or null for a transaction.</param>
/// <param name="Refused">The expected outcome: false, true for any refusal, or the text of the reason.</param>
internal sealed record RuleCase(
    string Name,
    RuleBook Rules,
    RuleAuthor Author,
    IReadOnlyDictionary<string, ItemMap> Maps,
    IReadOnlyList<(string Map, Literal.Map Payload)> Operations,
    (string Text, string? Key)? Amendment,
    Literal Refused)
{
    /// <summary>Judges the case as a member of a space would. Returns the refusal or null, and the steps of a transaction.</summary>
    /// <param name="result">The items after the case. A refused case changes none.</param>
    public (SettledReason.RuleFails? Refusal, int? Steps) Judge(out IReadOnlyDictionary<string, ItemMap> result)
    {
        result = Maps;
        if (Amendment is var (text, key)) return (RuleJudge.JudgeAmendment(Rules, Author, map => Maps[map], key, text), null);

        var after = new Dictionary<string, ItemMap>(Maps, StringComparer.Ordinal);
        foreach (var (map, payload) in Operations)
        {
            if (after[map].Apply(payload, out var why) is not { } changed) return (new(map, GroupPayloads.KeyOf(payload), why.Detail), 0);
            after[map] = changed;
        }
        var touched = Operations.Select(operation => (operation.Map, GroupPayloads.KeyOf(operation.Payload)));
        var refusal = RuleJudge.JudgeTransaction(Rules, Author, map => Maps[map], map => after[map], touched, out int steps);
        if (refusal is null) result = after;
        return (refusal, steps);
    }

    public bool Expects(SettledReason.RuleFails? refusal) =>
        Refused is Literal.String reason ? reason.Value == refusal?.Reason : Refused.Equals((Literal)(refusal is not null));
}
