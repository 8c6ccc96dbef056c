namespace Hhs.Model.Tests;

/// <summary>Measures work in allocated bytes, which do not depend on the machine's speed.</summary>
internal static class Allocations
{
    public static long Of(Action work)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    /// <summary>Asserts that four times the size costs less than seven times as much. Quadratic work costs 16 times as much.</summary>
    public static void AssertProportional(int size, Func<int, long> costOf)
    {
        // The first run pays for static initializers, so it does not count.
        costOf(size);
        long small = costOf(size);
        Assert.InRange(costOf(4 * size), small, 7 * small);
    }
}
