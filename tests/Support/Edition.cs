namespace Hhs.Tests;

/// <summary>The size of a test of <c>Category=Release</c>: whole, or small if <c>HHS_SMALL=1</c> asks for a shorter run.</summary>
internal static class Edition
{
    public static int Of(int whole, int small) => Environment.GetEnvironmentVariable("HHS_SMALL") == "1" ? small : whole;
}
