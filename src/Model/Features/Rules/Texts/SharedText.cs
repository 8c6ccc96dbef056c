namespace Hhs.Model;

/// <summary>The value of a <c>text</c> field: a string, and the ids of its present and its last deleted units. It is immutable.</summary>
/// <remarks>
/// An edit names ids instead of indexes, so it applies wherever it ends up in the order. A deleted run keeps its place, but no content.
/// No id reveals the content either, because ids outlast an erasure. Source: docs/protocol/groups.md#text.
/// </remarks>
/// <param name="Text">The visible units.</param>
/// <param name="Runs">The ids, in the order of the text.</param>
internal sealed record SharedText(string Text, TextRun[] Runs)
{
    /// <summary>The UTF-16 units of a text after an operation.</summary>
    public const int UnitsMax = 131_072;

    /// <summary>The deleted runs that a text keeps. An edit that names an older one is not possible.</summary>
    public const int DeletedRunsMax = 4096;

    public static readonly SharedText Empty = new("", []);

    /// <summary>The steps that an operation on this text costs, apart from its inserts and deletions.</summary>
    public int Steps => ((Text.Length + 63) / 64) + ((Runs.Length + 7) / 8);

    /// <summary>Returns a text whose ids count up from a first one.</summary>
    public static SharedText Numbered(string text, long first) => new(text, text.Length == 0 ? [] : [new(first, text.Length)]);

    /// <summary>Returns a string with its stored runs. If those are missing or do not fit, its ids count from 1.</summary>
    public static SharedText Of(string text, TextRun[]? runs) =>
        runs is not null && TextRun.LengthOf(runs) == text.Length ? new(text, runs) : Numbered(text, 1);

    /// <summary>Returns true if a present or a deleted unit has one of some ids.</summary>
    public bool HasAny(TextRun ids)
    {
        foreach (var run in Runs)
        {
            if (run.Within(ids).Count > 0) return true;
        }
        return false;
    }

    /// <summary>Returns the text after a well-formed operation. Returns null and sets the reason if the operation is not possible.</summary>
    public SharedText? Apply(TextOperation operation, out Reject why)
    {
        var result = HasAny(operation.NewIds) ? null : new TextRewriter(this, operation).Rewrite();
        why = result switch
        {
            null => new(RejectCode.InvalidOperation, UnknownPlace),
            _ when result.Text.Length > UnitsMax => new(RejectCode.OverLimit, "a text has at most 131,072 characters"),
            _ when Surrogates.FirstLone(result.Text) >= 0 => new(RejectCode.InvalidOperation, "the edit would split a character"),
            _ => default,
        };
        return why == default ? result : null;
    }

    private const string UnknownPlace = "the edit does not fit the text, which was replaced or lacks an earlier edit";
}
