namespace Hhs.Packages.Tests;

/// <summary>The last step of <c>dotnet pack -p:InstallHhs=true</c>, for a user with an empty home folder.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class InstallTests(Packed packed)
{
    [Fact(Timeout = Hang.Test)]
    public async Task Installing_twice_gives_the_user_the_packages_the_tool_and_the_templates()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "HOME does not move NuGet's settings there");
        using var home = new Outside();
        string feed = packed.Outside.At("feed");
        string project = Repository.Tests.Repository.At("samples/Templates");

        for (int run = 0; run < 2; run++)
            await DotnetAsync("msbuild", project, "-t:InstallHhs", $"-p:PackageOutputPath={feed}", $"-p:VersionSuffix={Packed.Suffix}",
                "-p:CompileAhead=false");   // That would build in the checkout, while other tests use it.

        Assert.Contains(feed, await DotnetAsync("nuget", "list", "source"), StringComparison.Ordinal);
        Assert.Contains("hhs-group", await DotnetAsync("new", "list", "hhs"), StringComparison.Ordinal);
        Assert.Contains("hhs relay", await home.RunAsync(home.At(".dotnet/tools/hhs"), home.Path, "relay", "--help"), StringComparison.Ordinal);

        Task<string> DotnetAsync(params string[] arguments) => home.RunAsync("env", home.Path,
            [$"HOME={home.Path}", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "DOTNET_ADD_GLOBAL_TOOLS_TO_PATH=false", Outside.Dotnet, .. arguments]);
    }
}
