using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Hhs.Replicas;

/// <summary>Sorts rows into the order of <see cref="IndexRow.Compare"/>, with a merge sort.</summary>
/// <remarks>A browser compiles a loop without calls, but interprets a comparer. So most comparisons look only at two numbers for each row.</remarks>
internal static class RowSorter
{
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Sort(List<IndexRow> list)
    {
        var rows = list.ToArray();
        ulong[] high = new ulong[rows.Length], low = new ulong[rows.Length];
        int[] order = new int[rows.Length], merged = new int[rows.Length];
        for (int row = 0; row < rows.Length; row++)
        {
            byte[] sort = rows[row].Sort;
            for (int at = 0; at < sort.Length && at < 8; at++) high[row] |= (ulong)sort[at] << (8 * (7 - at));
            for (int at = 8; at < sort.Length && at < 16; at++) low[row] |= (ulong)sort[at] << (8 * (15 - at));
            order[row] = row;
        }
        for (int width = 1; width < rows.Length; width *= 2)
        {
            for (int start = 0; start < rows.Length; start += 2 * width)
            {
                int middle = Math.Min(start + width, rows.Length), end = Math.Min(middle + width, rows.Length);
                int left = start, right = middle, to = start;
                while (left < middle && right < end)
                {
                    int a = order[left], b = order[right];
                    bool isLeft = high[a] != high[b] ? high[a] < high[b] : low[a] != low[b] ? low[a] < low[b] : IndexRow.Compare(rows[a], rows[b]) <= 0;
                    merged[to++] = order[isLeft ? left++ : right++];
                }
                while (left < middle) merged[to++] = order[left++];
                while (right < end) merged[to++] = order[right++];
            }
            (order, merged) = (merged, order);
        }
        var sorted = CollectionsMarshal.AsSpan(list);
        for (int at = 0; at < sorted.Length; at++) sorted[at] = rows[order[at]];
    }
}
