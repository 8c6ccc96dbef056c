using System.Diagnostics;

namespace Hhs.Browser.Tests.Types;

/// <summary>hhs.d.ts, as an editor and the TypeScript compiler read it.</summary>
public sealed class DeclarationTests
{
    [Fact]
    public void No_member_has_two_comments_since_a_tooltip_shows_the_last_alone() =>
        Assert.DoesNotMatch(@"\*/\s*/\*\*", File.ReadAllText(Checkout.At("src/Tab/wwwroot/hhs.d.ts")));

    [Fact(Timeout = Hang.Test), Trait("Category", "Long"), Trait("Category", "Release")]
    public async Task The_types_take_what_the_calls_take()
    {
        string? compiler = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator).Select(folder => Path.Combine(folder, "tsc")).FirstOrDefault(File.Exists);
        Assert.SkipWhen(compiler is null, "tsc is not on the path: npm install --global typescript");
        string[] options = ["--noEmit", "--strict", "--target", "es2022", "--module", "es2022", "--moduleResolution", "bundler"];
        using var run = Process.Start(new ProcessStartInfo(compiler, [.. options, Checkout.At("tests/Browser.Tests/Types/uses.ts")]) { RedirectStandardOutput = true })!;
        string errors = await run.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await run.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(("", 0), (errors, run.ExitCode));
    }
}
