namespace Hhs.Tab;

internal static class Program
{
    private static void Main()
    {
        // There is nothing to do, because the worker calls the methods that Page exports.
    }
}
