namespace Hhs.Repository.Tests;

/// <summary>Assertions of rules. A rule whose search finds nothing to judge has stopped working, and fails.</summary>
internal static class Rule
{
    /// <summary>The subjects of a rule, of which there is at least one.</summary>
    /// <exception cref="InvalidOperationException">There is none. This is no failed assertion, so it never counts as refusing a bad sample.</exception>
    public static IReadOnlyList<T> Some<T>(this IEnumerable<T> subjects) =>
        subjects.ToList() is [_, ..] all ? all : throw new InvalidOperationException("the rule has looked at nothing");

    /// <summary>Fails with all that was found, and not only the first few.</summary>
    public static void NoneOf(IEnumerable<string> found, string rule)
    {
        string[] all = [.. found];
        Assert.True(all.Length == 0, $"{rule}:\n{string.Join('\n', all)}");
    }
}
