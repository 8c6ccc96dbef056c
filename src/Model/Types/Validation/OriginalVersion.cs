using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Types;

/// <summary>The rule sets of the TypeScript implementation that an object can follow: <c>v0.1.0</c>, or <c>d3c0937</c> for an old object.</summary>
/// <remarks>Only the release v0.1.0 is supported as a peer. Source: docs/protocol/rule-sets.md.</remarks>
public static class OriginalVersion
{
    /// <summary>An alias for the newest release that this library supports.</summary>
    internal const string Newest = "newest";

    /// <summary>The release of the TypeScript implementation from before autumn 2026.</summary>
    internal const string D3c0937 = "d3c0937";

    /// <summary>The names of all supported releases, oldest first.</summary>
    internal static IReadOnlyList<string> Known { get; } = [.. RuleSet.TypeScriptVersions.Select(rules => rules.Name)];

    /// <summary>
    /// Finds the protocol rules of a release of the TypeScript implementation. Returns false and a message if the release is not supported.
    /// </summary>
    internal static bool TryFind(string version, [NotNullWhen(true)] out RuleSet? rules, out string why)
    {
        rules = version == Newest ? RuleSet.Newest : RuleSet.Find(version);
        string known = $"{string.Join(", ", Known)}, or {Newest}";
        why = rules is null ? $"'{Reject.Excerpt(version)}' is not a supported TypeScript version: it can be {known}" : "";
        return rules is not null;
    }

    /// <summary>Returns the protocol rules of a release of the TypeScript implementation.</summary>
    /// <exception cref="ArgumentException">The release is not supported.</exception>
    internal static RuleSet Find(string version) => TryFind(version, out var rules, out string why) ? rules : throw new ArgumentException(why, nameof(version));
}
