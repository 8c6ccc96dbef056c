namespace Hhs.Bench.RuledSpaces;

/// <summary>The forum that the benchmarks of spaces with rules write.</summary>
internal static class Town
{
    public const string Rules = """
        { "maps": { "Posts": {
            "fields": { "by": "string", "text": "string", "day": "int", "replyTo": "string?" },
            "add": { "Post in your own name.": "after.by == author",
                     "That post is gone.": "after.replyTo == null || after.replyTo in new.Posts" },
            "edit": { "Edit only your own text.": "before.by == author && changed == ['text']" },
            "check": { "Write 1 to 2,000 characters.": "after.text.size() > 0 && after.text.size() <= 2000" } } } }
        """;

    /// <summary>Returns a key that looks like a random one, as the keys of <c>AddAsync</c> do.</summary>
    public static string KeyOf(int post) => $"{unchecked((ulong)post * 0x9E3779B97F4A7C15):x16}";

    public static string TextOf(int post) => $"This is post number {post}. Does anybody mend bicycles?";
}
