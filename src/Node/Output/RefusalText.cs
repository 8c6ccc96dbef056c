using System.Text.Json.Nodes;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Formats a rule's refusal with its item and its error, because the user of a command is often the author of the rules.</summary>
internal static class RefusalText
{
    public static string Of(SettledReason.RuleFails refusal)
    {
        if (refusal is { Reason: RuleJudge.NoRule or RuleJudge.NoMap } or { Reason: ItemConflicts.Reason, Error: not null })
            return Report.Visible(GroupReasons.Of(refusal));
        string item = refusal.Map.Length == 0 ? "" : $"{refusal.Map} '{refusal.Key}'";
        string details = string.Join(": ", ((string?[])[item, refusal.Error]).Where(part => !string.IsNullOrEmpty(part)));
        return Report.Visible(details.Length == 0 ? refusal.Reason : $"{refusal.Reason} ({details})");
    }

    public static JsonObject Json(SettledReason.RuleFails refusal) =>
        new() { ["map"] = refusal.Map, ["key"] = refusal.Key, ["reason"] = refusal.Reason, ["error"] = refusal.Error };
}
