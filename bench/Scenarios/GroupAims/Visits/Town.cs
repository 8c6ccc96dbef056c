using Hhs.Model;

namespace Hhs.Bench.GroupAims;

/// <summary>The sizes of a group's history.</summary>
internal sealed record GroupShape(int Posts, int Guests);

/// <summary>The forum that the benchmarks of groups write.</summary>
internal static class Town
{
    /// <summary>The rules of samples/Coop, without those about keys, because all members take their keys from <see cref="KeyOf"/>.</summary>
    public static string Rules { get; } = RuleSource.TryRead(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "coop-rules.json")), out _)!.Text
        .Replace("key.endsWith(author)", "true", StringComparison.Ordinal);

    /// <summary>Returns a key that looks like a random one, as the keys of <c>AddAsync</c> do.</summary>
    public static string KeyOf(int post) => $"{unchecked((ulong)post * 0x9E3779B97F4A7C15):x16}";

    public static string TextOf(int post) => $"This is post number {post}. Does anybody mend bicycles?";
}
