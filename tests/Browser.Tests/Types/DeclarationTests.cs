using System.Diagnostics;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Types;

/// <summary>The declarations of the scripts, as an editor and the TypeScript compiler read them.</summary>
public sealed class DeclarationTests
{
    [Fact]
    public void No_TypeScript_declaration_has_two_doc_comments() =>
        Assert.DoesNotMatch(@"\*/\s*/\*\*", File.ReadAllText(Checkout.At("src/Tab/wwwroot/hhs.d.ts")));

    [Fact(Timeout = Hang.Test)]
    public async Task Sample_calls_compile_against_the_TypeScript_declarations()
    {
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);
        string[] command = [Checkout.At("artifacts/libraries/node_modules/typescript/bin/tsc"), "--project", Checkout.At("tests/Browser.Tests/Types")];
        using var run = Process.Start(new ProcessStartInfo("node", command) { RedirectStandardOutput = true })!;
        string errors = await run.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await run.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(("", 0), (errors, run.ExitCode));
    }
}
