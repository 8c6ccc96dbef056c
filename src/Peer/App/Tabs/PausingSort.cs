namespace Hhs.Peer;

/// <summary>A stable merge sort that can pause. The library's sort would block a browser's UI thread for a second with 10,000 items.</summary>
internal static class PausingSort
{
    /// <param name="items">The items. The sort overwrites this array.</param>
    /// <param name="comparer">The order.</param>
    /// <param name="pauseAfter">Gets the number of items that a pass has placed, and returns a pause or null.</param>
    public static async ValueTask<List<T>> SortAsync<T>(T[] items, IComparer<T> comparer, Func<int, Task?> pauseAfter)
    {
        var merged = new T[items.Length];
        for (int runLength = 1; runLength < items.Length; runLength *= 2)
        {
            for (int to = 0; to < items.Length;)
            {
                int left = to, middle = Math.Min(left + runLength, items.Length);
                int right = middle, end = Math.Min(right + runLength, items.Length);
                while (to < end)
                {
                    bool takesLeft = right == end || (left < middle && comparer.Compare(items[left], items[right]) <= 0);
                    merged[to++] = takesLeft ? items[left++] : items[right++];
                    if (pauseAfter(to) is { } pause) await pause.ConfigureAwait(false);
                }
            }
            (items, merged) = (merged, items);
        }
        return [.. items];
    }
}
