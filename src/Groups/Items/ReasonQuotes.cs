using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Takes the values of items out of a refusal's reason, because those items may be erased.</summary>
internal static class ReasonQuotes
{
    public static SettledReason WithoutQuotes(this SettledReason reason) => reason switch
    {
        SettledReason.ConditionFails => ConditionFails,
        SettledReason.RuleFails rule => rule with { Error = null },
        _ => reason,
    };

    public static readonly SettledReason ConditionFails = EntryJudge.Refusal("A condition does not hold.");
}
