using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <summary>Formats one of the conflicting values that concurrent operations have written.</summary>
internal static class CandidateDisplay
{
    public static JsonObject Json(ConflictCandidate candidate) => new()
    {
        ["entry"] = candidate.Entry.ToString(),
        ["author"] = candidate.Author,
        ["value"] = candidate.Value is { } value ? JsonLine.From(value) : null,
        ["child"] = candidate.Child?.ToString(),
    };

    public static string Text(ConflictCandidate candidate) => candidate switch
    {
        { Value: { } value } => Values.Text(value),
        { Child: { } child } => $"(object {child})",
        _ => "(nothing)",
    };
}
