using Hhs.Model.Types.Text;

namespace Hhs.Model;

/// <summary>Finds what a user has changed in a string that she saves whole, so that others' edits of the rest stay.</summary>
/// <remarks>
/// As a patience diff does, it matches the lines that occur once in both strings, and trims the equal ends of each gap.
/// It repeats that for the words of each gap, because a word that is inserted again would undo another's deletion of it.
/// </remarks>
internal static class LineComparison
{
    /// <summary>Returns the splices that turn one string into another, by ascending index.</summary>
    public static List<TextSplice> Between(string before, string after)
    {
        var byLines = Compare(0, before, after, "\n");
        List<TextSplice> byWords = [.. byLines.SelectMany(gap => Compare(gap.Index, before.Substring(gap.Index, gap.Removed), gap.Inserted, " \n"))];
        return byWords.Count <= WordSplicesMax ? byWords : byLines;
    }

    private static List<TextSplice> Compare(int index, string before, string after, string separators)
    {
        var (old, now) = (UniquePartsOf(before, separators), UniquePartsOf(after, separators));
        var common = old.Where(part => now.ContainsKey(part.Key)).Select(part => new Part(part.Value, now[part.Key], part.Key.Length));
        List<TextSplice> splices = [];
        int oldEnd = 0, newEnd = 0;
        foreach (var part in LongestAscending([.. common.OrderBy(part => part.OldIndex)]).Append(new(before.Length, after.Length, 0)))
        {
            if (Trimmed(index + oldEnd, before.AsSpan(oldEnd..part.OldIndex), after.AsSpan(newEnd..part.NewIndex)) is { } splice) splices.Add(splice);
            (oldEnd, newEnd) = (part.OldIndex + part.Length, part.NewIndex + part.Length);
        }
        return splices;
    }

    // A part has no separator, so the last one still counts as equal when another is appended.
    private static Dictionary<string, int> UniquePartsOf(string text, string separators)
    {
        var (starts, repeated) = (new Dictionary<string, int>(StringComparer.Ordinal), new List<string> { "" });
        foreach (var part in text.AsSpan().SplitAny(separators.AsSpan()))
        {
            if (!starts.TryAdd(text[part], part.Start.Value)) repeated.Add(text[part]);
        }
        foreach (string part in repeated) starts.Remove(part);
        return starts;
    }

    private static Stack<Part> LongestAscending(Part[] parts)
    {
        List<int> ends = [], endIndexes = [];   // For each length, the part with which the best sequence ends, and its new index.
        int[] previous = new int[parts.Length];
        for (int i = 0; i < parts.Length; i++)
        {
            int length = ~endIndexes.BinarySearch(parts[i].NewIndex);
            previous[i] = length == 0 ? -1 : ends[length - 1];
            if (length == ends.Count)
            {
                ends.Add(0);
                endIndexes.Add(0);
            }
            (ends[length], endIndexes[length]) = (i, parts[i].NewIndex);
        }
        Stack<Part> longest = [];
        for (int i = ends.Count == 0 ? -1 : ends[^1]; i >= 0; i = previous[i]) longest.Push(parts[i]);
        return longest;
    }

    private static TextSplice? Trimmed(int index, ReadOnlySpan<char> old, ReadOnlySpan<char> now)
    {
        if (old.SequenceEqual(now)) return null;
        int head = old.CommonPrefixLength(now), tail = 0;
        if (head > 0 && char.IsHighSurrogate(old[head - 1])) head--;
        while (head + tail < Math.Min(old.Length, now.Length) && old[^(tail + 1)] == now[^(tail + 1)]) tail++;
        if (tail > 0 && char.IsLowSurrogate(old[^tail])) tail--;
        return new(index + head, old.Length - head - tail, now[head..^tail].ToString());
    }

    private const int WordSplicesMax = 512;   // Each takes room in the write, and one of the text's deleted runs.

    private readonly record struct Part(int OldIndex, int NewIndex, int Length);
}
