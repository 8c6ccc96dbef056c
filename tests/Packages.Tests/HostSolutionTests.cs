namespace Hhs.Packages.Tests;

[Collection(Release.Collection)]
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class HostSolutionTests(Release release)
{
    [Fact]
    public async Task A_checkout_inside_another_solution_builds_without_mixing_the_build_settings_of_the_two()
    {
        await release.Outside.DotnetAsync("host", "build", "Host.slnx");
        Assert.NotEmpty(await release.Outside.DotnetAsync("host/Shop", "run", "--no-build"));
    }
}
