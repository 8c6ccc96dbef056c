namespace Hhs.Model;

/// <summary>Reads the name of an <c>hhs/*</c> object's rule set, as stores and archives have it.</summary>
/// <remarks>
/// The name is an index tag of the object's first entry. Earlier releases assumed a rule set, and marked its name with "?".
/// A later entry may then have a tag with the final name. Source: docs/protocol/rule-sets.md#which-one-an-object-follows.
/// </remarks>
internal static class StoredRuleSet
{
    /// <summary>Returns true if this release implements the rule set with this stored name.</summary>
    public static bool IsSupported(string name) => RuleSet.Find(name.TrimEnd(AssumedMark)) is not null;

    /// <summary>Returns the rule set with this stored name.</summary>
    /// <exception cref="InvalidDataException">This release does not implement it.</exception>
    public static RuleSet Parse(string name) => RuleSet.Find(name.TrimEnd(AssumedMark)) ?? throw new InvalidDataException(
        $"the object follows the rules of TypeScript version {Reject.Excerpt(name)}, which this release does not support: install a newer release");

    /// <summary>Returns true if an earlier release only assumed this name. A rule set that the user has named then takes precedence.</summary>
    public static bool IsAssumed(string name) => name.EndsWith(AssumedMark);

    /// <summary>Returns the name among an object's tags, which must be in log order. Returns null if there is none.</summary>
    public static string? FindIn(IEnumerable<Tag> tags)
    {
        string? found = null;
        foreach (var tag in tags)
        {
            if (tag.Key == TagKey && (found is null || IsAssumed(found))) found = tag.Value;
        }
        return found;
    }

    /// <summary>Returns the name in a loaded log. A log without one comes from a release that knew only d3c0937.</summary>
    public static string FindIn(DagLog log)
    {
        string first = FindIn(log.TagsOf(0)) ?? RuleSet.D3c0937.Name;
        if (!IsAssumed(first)) return first;
        // Look up each possible name separately, because a search by tag key would make the log build its whole index.
        string[] finalNames = [RuleSet.D3c0937.Name, RuleSet.FormerName];
        return finalNames.FirstOrDefault(name => log.EntriesWith(new(TagKey, name)).Count > 0) ?? first;
    }

    public const string TagKey = "rules";

    private const char AssumedMark = '?';
}
