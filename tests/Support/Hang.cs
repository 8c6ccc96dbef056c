namespace Hhs.Tests;

/// <summary>When a test that goes on is taken to hang. A machine may be as slow as it likes: what a test waits for ends the wait, not these.</summary>
internal static class Hang
{
    /// <summary>A whole test, in milliseconds.</summary>
    public const int Test = 900_000;

    /// <summary>One wait in it: shorter, so that the test can say what did not come.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromMinutes(5);
}
