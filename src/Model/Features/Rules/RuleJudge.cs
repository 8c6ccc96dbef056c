using Hhs.Model.Settling;

namespace Hhs.Model;

/// <summary>Decides whether the rules allow a transaction or an amendment. Each method returns the first failure, or null.</summary>
/// <remarks>
/// The caller has checked the writer's right and the preconditions, and has applied the operations. Two checks remain:
/// first each changed item must fit its map's fields, and then each must pass its rules. Maps, keys and reasons are taken in ordinal order.
/// The verdict depends only on the arguments, so all devices agree on it. Source: docs/protocol/rules.md#verdicts.
/// </remarks>
internal static class RuleJudge
{
    /// <summary>The reason if a changed property is undeclared or has another type, or a required one is missing.</summary>
    public const string Misfit = "the item does not fit";

    /// <summary>The reason if the rules lack the action.</summary>
    public const string NoRule = "no rule allows this";

    /// <summary>The reason if a transaction names a map that the rules do not declare.</summary>
    public const string NoMap = "The rules have no such map.";

    /// <summary>The reason if the rules need more than <see cref="RuleEvaluator.StepsMax"/> steps.</summary>
    public const string TooManySteps = "too many steps";

    /// <summary>Judges the difference between two states. <paramref name="touched"/> names items of declared maps, in any order, and may repeat them.</summary>
    public static SettledReason.RuleFails? JudgeTransaction(
        RuleBook book, RuleAuthor author, Func<string, ItemMap> before, Func<string, ItemMap> after, IEnumerable<(string Map, string Key)> touched) =>
        JudgeTransaction(book, author, before, after, touched, out _);

    /// <summary>Judges a transaction, and also gives its steps, which include those that its operations have taken before.</summary>
    public static SettledReason.RuleFails? JudgeTransaction(
        RuleBook book, RuleAuthor author, Func<string, ItemMap> before, Func<string, ItemMap> after, IEnumerable<(string Map, string Key)> touched,
        out int steps, int stepsBefore = 0)
    {
        steps = stepsBefore;
        var changes = GroupItemChange.Between(book, before, after, touched);
        if (changes.Count == 0) return null;
        foreach (var change in changes)
        {
            if (FindMisfit(change) is { } misfit) return new(change.Map, change.Key, Misfit) { Error = misfit };
        }

        var scope = new TransactionScope(book, author, before, after, changes);
        var evaluator = new RuleEvaluator(scope, stepsBefore);
        foreach (var change in changes)
        {
            scope.Item = change;
            var action = change.Before is null ? change.Rules.Add : change.After is null ? change.Rules.Remove : change.Rules.Edit;
            var failure = Require(action, evaluator, change.Map, change.Key);
            if (failure is { Reason: NoRule }) return failure with { Error = MissingRule(change) };
            if (change.After is not null) failure ??= Require(change.Rules.Check, evaluator, change.Map, change.Key);
            steps = evaluator.Steps;
            if (failure is not null) return failure;
        }
        return null;
    }

    /// <summary>Judges a new text by the present rules.</summary>
    public static SettledReason.RuleFails? JudgeAmendment(RuleBook book, RuleAuthor author, Func<string, ItemMap> maps, string? key, string newText)
    {
        var failure = Require(book.Amend, new(new AmendmentScope(book, author, maps, key, newText)), map: "", key ?? "");
        if (failure is not { Reason: NoRule }) return failure;
        return failure with { Error = "the rules have no amend, so they are permanent. Only a copy of the items can have other rules" };
    }

    private static string MissingRule(GroupItemChange change)
    {
        string missing = change switch
        {
            { Before: null } => $"add, and '{change.Key}' does not exist",
            { After: null } => $"remove, so '{change.Key}' stays",
            _ => $"edit, and '{change.Key}' already exists",
        };
        return $"{change.Map} has no rule for {missing}";
    }

    private static string? FindMisfit(GroupItemChange change)
    {
        if (change.After is not { } item) return null;

        // An edit answers only for the properties that it changes, because the others may come from earlier rules.
        foreach (string name in change.Changed)
        {
            if (FindMisfit(change.Rules, name, item[name]) is { } misfit) return misfit;
        }
        if (change.Before is not null) return null;

        foreach (string name in change.Rules.FieldNames)
        {
            if (!item.Has(name) && FindMisfit(change.Rules, name, null) is { } missing) return missing;
        }
        return null;
    }

    private static string? FindMisfit(MapRules rules, string name, Literal? stored)
    {
        var kind = RuleValue.Stored(stored).Kind;
        if (!rules.Fields.TryGetValue(name, out var type)) return kind == RuleKind.Null ? null : $"the property '{Reject.Excerpt(name)}' is not declared";
        if (type.Allows(stored)) return null;
        if (kind == RuleKind.Null) return $"the property '{name}' is required";
        string misfit = $"the property '{name}' is declared as {type}, but is {RuleValue.Describe(kind)}";
        return type.AdviceFor(stored) is { } advice ? $"{misfit}. {advice}" : misfit;
    }

    // Anything but true refuses, also an error.
    private static SettledReason.RuleFails? Require(Rule[]? rules, RuleEvaluator evaluator, string map, string key)
    {
        if (rules is null) return new(map, key, NoRule);
        foreach (var rule in rules)
        {
            var result = evaluator.Evaluate(rule.Expression);
            if (evaluator.IsExhausted) return new(map, key, TooManySteps) { Error = $"the steps ran out in the rule \"{rule.Reason}\"" };
            if (!result.Is(true)) return new(map, key, rule.Reason) { Error = ErrorOf(result) };
        }
        return null;
    }

    private static string? ErrorOf(RuleValue result) => result.Kind switch
    {
        RuleKind.Bool => null,
        RuleKind.Error => result.Message,
        _ => $"the result is {RuleValue.Describe(result.Kind)}, not true or false",
    };
}
