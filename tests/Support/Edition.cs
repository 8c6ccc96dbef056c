namespace Hhs.Tests;

/// <summary>Size of a test of <c>Category=Release</c>: whole before a release, and smaller when it has its turn in CI.</summary>
internal static class Edition
{
    /// <remarks>.ci/run sets the variable.</remarks>
    public static int Of(int whole, int inCi) => Environment.GetEnvironmentVariable("HHS_SHARE") is { Length: > 0 } ? inCi : whole;
}
