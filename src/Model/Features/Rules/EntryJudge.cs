using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Decides whether a write takes effect at its place in the order.</summary>
/// <remarks>
/// Every verdict starts here. A transaction is live if its author may write, its conditions hold, its operations apply,
/// and <see cref="RuleJudge"/> accepts each changed item. Source: docs/protocol/groups.md#verdicts.
/// </remarks>
internal static class EntryJudge
{
    /// <summary>Judges a transaction or an amendment. A refusal leaves the state as it was.</summary>
    public static (SettledVerdict Verdict, GroupSpaceState After) JudgeChange(SpaceEntry entry, RuleAuthor? author, MapNames maps, GroupSpaceState before)
    {
        var after = before;
        var reason = author is null ? MayNotWrite : entry switch
        {
            SpaceEntry.Transact transaction => Transact(transaction, author, maps, ref after),
            _ => Amend((Amendment)entry, author, maps, ref after),
        };
        if (reason is null) return (SettledVerdict.Live, after);
        return (new(entry is SpaceEntry.Transact { IsReviewed: true } ? Fate.Pending : Fate.Void, reason), before);
    }

    /// <summary>Returns the state in which the given rules count, and all their maps exist.</summary>
    public static GroupSpaceState WithRules(GroupSpaceState state, RuleBook rules, MapNames maps) =>
        (state with { Rules = rules }).WithMaps(rules.Maps.Keys.Select(name => maps[name]));

    private static SettledReason? Transact(SpaceEntry.Transact transaction, RuleAuthor author, MapNames maps, ref GroupSpaceState state)
    {
        var before = state;
        if (FindUndeclaredMap(transaction, before.Rules) is { } undeclared) return new SettledReason.RuleFails(undeclared, "", RuleJudge.NoMap);
        if (FindFailedCondition(transaction, before) is { } failed) return failed;
        BuildIndexes(transaction, before);
        if (Apply(transaction, author, ref state, out int steps, out var conflict) is { } inapplicable) return inapplicable;
        var touched = transaction.Ops.Select(operation => (operation.Target.Name, GroupPayloads.KeyOf(operation.Payload)));
        if (RuleJudge.JudgeTransaction(before.Rules, author, MapsOf(before, maps), MapsOf(state, maps), touched, out steps, steps) is { } broken) return broken;
        return conflict ?? HistoryRecorder.Record(transaction, author, before, ref state, steps);
    }

    private static SettledReason.RuleFails? Amend(Amendment amendment, RuleAuthor author, MapNames maps, ref GroupSpaceState state)
    {
        if (RuleJudge.JudgeAmendment(state.Rules, author, MapsOf(state, maps), amendment.Key, amendment.Rules.Text) is { } reason) return reason;
        if (amendment.FindConflict(state.Rules) is { } conflict) return conflict;
        var earlier = state.Rules.Maps;
        state = HistoryRecorder.DropUnwanted(WithRules(state, amendment.Rules, maps), maps);
        if (state.Members.Count > MapsEverMax) return TooManyMaps;
        foreach (var (name, rules) in amendment.Rules.Maps)
        {
            string[] newTexts = [.. rules.FieldNames.Where(field => rules.IsText(field) && earlier.GetValueOrDefault(name)?.IsText(field) != true)];
            state = state.WithItems(maps[name], TextFields.Convert(state.ItemsOf(maps[name]), name, newTexts, author.Write));
        }
        return null;
    }

    private static string? FindUndeclaredMap(SpaceEntry.Transact transaction, RuleBook rules) =>
        transaction.Members.FirstOrDefault(map => !rules.Maps.ContainsKey(map.Name))?.Name;

    private static SettledReason.ConditionFails? FindFailedCondition(SpaceEntry.Transact transaction, GroupSpaceState state)
    {
        for (int i = 0; i < transaction.Require.Length; i++)
        {
            var (holds, seen) = transaction.Require[i].Evaluate(state, hasCapability: (_, _) => false);
            if (!holds) return new(i, seen);
        }
        return null;
    }

    // The state before must have the indexes. If only the result had them, each refused transaction would build them again.
    private static void BuildIndexes(SpaceEntry.Transact transaction, GroupSpaceState state)
    {
        if (state.Rules.SearchedFields.Count == 0) return;
        foreach (var (map, _) in transaction.Ops)
        {
            foreach (string field in state.Rules.SearchedFields[map.Name]) state.ItemsOf(map).IndexOn(field);
        }
    }

    // A conflict counts only after the rules, whose reasons say more.
    private static SettledReason? Apply(
        SpaceEntry.Transact transaction, RuleAuthor author, ref GroupSpaceState state, out int steps, out SettledReason? conflict)
    {
        (steps, conflict) = (0, null);
        var members = state.Members;
        for (int i = 0; i < transaction.Ops.Length; i++)
        {
            var (map, operation) = transaction.Ops[i];
            var (before, rules) = ((ItemMap)members[map.Entry], state.Rules.Maps[map.Name]);
            steps += TextFields.StepsOf(before, operation);
            if (steps > RuleEvaluator.StepsMax) return new SettledReason.RuleFails(map.Name, GroupPayloads.KeyOf(operation), RuleJudge.TooManySteps);
            if (HistoryRecorder.CheckRight(operation, author) is { } noOwner) return noOwner;
            if (TextFields.CheckDeclared(rules, operation) is { } noText) return new SettledReason.Inapplicable(i, noText);
            if (before.Apply(operation, out var why, author.Format) is not { } items) return new SettledReason.Inapplicable(i, why);
            conflict ??= ItemConflicts.Judge(map.Name, operation, before);
            members = members.SetItem(map.Entry, TextFields.Renumber(before, items, operation, rules, author.Write));
        }
        state = state with { Members = members };
        return null;
    }

    private static Func<string, ItemMap> MapsOf(GroupSpaceState state, MapNames maps) => name => state.ItemsOf(maps[name]);

    /// <summary>The maximum number of maps of a group, including those that the rules no longer declare. An amendment beyond it is void.</summary>
    public const int MapsEverMax = 256;

    /// <summary>The reason for an entry whose author was removed, or has only the right to read.</summary>
    public static readonly SettledReason MayNotWrite = Refusal("The author may not write.");

    private static readonly SettledReason.RuleFails TooManyMaps = Refusal($"There can be at most {MapsEverMax} maps, including those of earlier rules.");

    /// <summary>Returns the reason for breaking a rule that every group has.</summary>
    public static SettledReason.RuleFails Refusal(string reason) => new("", "", reason);

    /// <summary>Returns true for the reason of something that was final, and that the group has undone.</summary>
    public static bool IsUndone(SettledReason? reason) => BeginsWith(reason, WentBack);

    /// <summary>The beginning of such a reason. The cause is a restore or a takeover, and a member need not have heard of either.</summary>
    public const string WentBack = "The group has gone back to an earlier state, which has undone";

    /// <summary>Returns true for the reason of a write that may have counted.</summary>
    public static bool IsOutcomeUnknown(SettledReason? reason) => BeginsWith(reason, Unknown);

    /// <summary>The beginning of such a reason.</summary>
    public const string Unknown = "The outcome is unknown";

    private static bool BeginsWith(SettledReason? reason, string beginning) =>
        reason is SettledReason.RuleFails { Map: "", Reason: var text } && text.StartsWith(beginning, StringComparison.Ordinal);
}
