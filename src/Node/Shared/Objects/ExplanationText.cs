using System.Text.Json.Nodes;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Node;

/// <summary>
/// Formats, as text or as JSON, why an entry of a space (such as a transaction) is committed or rolled back. The wording comes from <see cref="SpaceText"/>.
/// </summary>
/// <param name="members">The objects of the space, used to show names instead of ids.</param>
internal sealed class ExplanationText(IReadOnlyList<SpaceMember> members)
{
    /// <summary>Returns the state of an entry in the manual's words.</summary>
    public static string State(Explanation explanation)
    {
        string finality = explanation.IsFinal ? "final" : "not final";
        return explanation.Verdict.IsLive ? finality : $"rolled back ({finality})";
    }

    /// <summary>Returns the name of a fate in JSON.</summary>
    public static string Fate(Fate fate) => fate switch { Model.Settling.Fate.Live => "live", Model.Settling.Fate.Void => "void", _ => "pending" };

    /// <summary>Returns the reason why an entry is not committed, or an empty string if it is committed.</summary>
    public string Reason(Explanation explanation) =>
        explanation.Verdict.Reason is SettledReason.RuleFails rule ? RefusalText.Of(rule) : Report.Visible(SpaceText.Reason(explanation, Name));

    /// <summary>Returns the entry's preconditions as text.</summary>
    public IReadOnlyList<string> Preconditions(Explanation explanation) => [.. explanation.Require.Select(Condition)];

    /// <summary>Returns the entry's operations as text.</summary>
    public static IReadOnlyList<string> Operations(Explanation explanation) =>
        [.. explanation.Operations.Select(op => Report.Visible(SpaceText.Operation(op.Member.Name, op.Payload)))];

    /// <summary>Returns the complete explanation as JSON.</summary>
    public JsonObject Json(Explanation explanation)
    {
        var json = new JsonObject
        {
            ["entry"] = explanation.Entry.ToString(),
            ["action"] = explanation.Action,
            ["author"] = explanation.Author,
            ["fate"] = Fate(explanation.Verdict.Fate),
            ["final"] = explanation.IsFinal,
            ["reason"] = explanation.Verdict.Reason?.GetType().Name,
            ["why"] = explanation.Verdict.Reason is null ? null : Reason(explanation),
            ["require"] = JsonLine.Array(Preconditions(explanation), each => each),
            ["operations"] = JsonLine.Array(Operations(explanation), each => each),
            ["winners"] = Entries(explanation.Winners),
            ["winnerCount"] = explanation.Winners.Count,
            ["lost"] = Entries(explanation.Lost),
            ["lostCount"] = explanation.Lost.Count,
        };
        if (explanation.Transaction is { } transaction) json["transaction"] = transaction.ToString();
        if (explanation.Verdict.Reason is SettledReason.ConditionFails(var index, var seen)) (json["failed"], json["seen"]) = (index, JsonLine.From(seen));
        if (explanation.Verdict.Reason is SettledReason.RuleFails rule) json["rule"] = RefusalText.Json(rule);
        return json;
    }

    private string Condition(Literal condition) => Report.Visible(SpaceText.Condition(condition, Name));

    private string Name(string id) =>
        members.FirstOrDefault(member => member.Id.ToString() == id)?.Name ?? (ContentHash.TryParse(id, out var hash) ? hash.Short : id);

    private static JsonArray Entries(Named named) => JsonLine.Array(named.First, entry => entry.ToString());
}
