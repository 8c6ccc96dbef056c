namespace Hhs.Tests;

/// <summary>Skips a test on a system that lacks what it uses. The report has the reason, so the test does not count as passed.</summary>
internal static class Platform
{
    /// <summary>For what macOS has as well, such as signals, file modes and named pipes.</summary>
    public static void NeedsUnix(string reason) => Assert.SkipWhen(OperatingSystem.IsWindows(), $"needs Linux or macOS: {reason}");

    public static void NeedsLinux(string reason) => Assert.SkipUnless(OperatingSystem.IsLinux(), $"needs Linux: {reason}");
}
