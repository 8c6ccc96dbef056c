using System.Diagnostics;

namespace Hhs.Tests;

/// <summary>The executable of a released version, which HHS_RELEASED names. A test that asks for it is skipped without it.</summary>
internal static class ReleasedProgram
{
    public static string Any()
    {
        string? program = Environment.GetEnvironmentVariable("HHS_RELEASED");
        Assert.SkipUnless(program is { Length: > 0 }, "HHS_RELEASED names no executable of a released version: see .ci/released");
        return program;
    }

    /// <summary>The program of tests/Support/BoardApp, built with the release's assemblies. HHS_RELEASED_APP names it.</summary>
    public static string BoardApp()
    {
        string? program = Environment.GetEnvironmentVariable("HHS_RELEASED_APP");
        Assert.SkipUnless(program is { Length: > 0 }, "HHS_RELEASED_APP names no app that was built with a released version: see .ci/released");
        return program;
    }

    /// <summary>One that lacks a feature, which came with version 0.1.<paramref name="commits"/>.</summary>
    public static string Before(int commits, string feature)
    {
        string program = Any();
        var version = VersionOf(program);
        var first = new Version(0, 1, commits);
        Assert.SkipUnless(version < first, $"this needs a release without {feature}: one before {first}, and HHS_RELEASED is {version}");
        return program;
    }

    /// <summary>One that has a feature, which came with version 0.1.<paramref name="commits"/>.</summary>
    public static string Since(int commits, string feature)
    {
        string program = Any();
        var version = VersionOf(program);
        Assert.SkipWhen(version < new Version(0, 1, commits), $"this needs a release with {feature}, and HHS_RELEASED is {version}");
        return program;
    }

    private static Version VersionOf(string program)
    {
        using var asked = Process.Start(new ProcessStartInfo(program, "--version") { RedirectStandardOutput = true })!;
        return Version.Parse(asked.StandardOutput.ReadToEnd().Trim().Split('+', '-')[0]);
    }
}
