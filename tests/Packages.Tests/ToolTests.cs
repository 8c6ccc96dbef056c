namespace Hhs.Packages.Tests;

[Collection(Release.Collection)]
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class ToolTests(Release release)
{
    [Fact]
    public async Task The_installed_tool_has_the_version_of_its_package_and_runs_the_demo()
    {
        var outside = release.Outside;
        await outside.DotnetAsync("", "tool", "install", "hhs", "--version", release.Version, "--tool-path", outside.At("tools"));
        string hhs = outside.At(OperatingSystem.IsWindows() ? "tools/hhs.exe" : "tools/hhs");
        Assert.Equal(release.Version, (await outside.RunAsync(hhs, outside.Path, "--version")).Trim());
        await outside.RunAsync(hhs, outside.Path, "demo");
    }

    [Fact]
    [Trait("Category", "Soak")]
    public async Task The_tool_can_be_packed_precompiled_for_this_platform_and_runs_the_demo()
    {
        var outside = release.Outside;
        await outside.DotnetAsync(Release.Checkout, "pack", "src/Node", "-p:CompileAhead=true", "--version-suffix", "ahead", "-o", outside.At("ahead"), "-p:RunAnalyzers=false", Packed.WithWebFolder);
        string version = release.Version.Replace("test", "ahead", StringComparison.Ordinal);
        await outside.DotnetAsync("", "tool", "install", "hhs", "--version", version, "--tool-path", outside.At("quick"), "--add-source", outside.At("ahead"));
        string hhs = outside.At(OperatingSystem.IsWindows() ? "quick/hhs.exe" : "quick/hhs");
        Assert.Equal(version, (await outside.RunAsync(hhs, outside.Path, "--version")).Trim());
        await outside.RunAsync(hhs, outside.Path, "demo");
        Assert.NotEmpty(Directory.GetDirectories(outside.At("quick"), $"hhs.{System.Runtime.InteropServices.RuntimeInformation.RuntimeIdentifier}", SearchOption.AllDirectories));
    }
}
