using System.Text.Json.Nodes;

namespace Hhs.Packages.Tests;

/// <summary>Version and repository of a package, in small checkouts that have this one's build files.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class VersionTests : IDisposable
{
    private readonly Outside _outside = new();

    public void Dispose() => _outside.Dispose();

    [Fact]
    public async Task The_package_version_uses_the_commit_count_except_in_a_shallow_clone_or_when_overridden()
    {
        await MakeRepositoryAsync("whole", "whole");
        Assert.Equal(("0.1.3", ""), await PackedAsync("whole"));
        Assert.Equal(("0.1.3-preview.1", ""), await PackedAsync("whole", "-p:VersionSuffix=preview.1"));
        Assert.Equal(("1.0.0", ""), await PackedAsync("whole", "-p:Version=1.0.0"));

        await GitAsync("", "clone", "--no-local", "--depth", "2", "whole", "shallow");
        Assert.Equal(("0.1.0", ""), await PackedAsync("shallow"));
        Assert.Equal(("0.1.7", ""), await PackedAsync("shallow", "-p:CommitCount=7"));
    }

    [Fact]
    public async Task A_copy_inside_another_Git_repository_uses_neither_its_commit_count_nor_its_URL()
    {
        await MakeRepositoryAsync("host", "host/libs/hhs");
        await GitAsync("host", "remote", "add", "origin", "https://git.example/shop.git");
        Assert.Equal(("0.1.0", ""), await PackedAsync("host/libs/hhs"));
    }

    [Theory]
    [InlineData("https://git.example/ann/hhs.git", "https://git.example/ann/hhs.git")]
    [InlineData("https://ann:secret@git.example:8443/ann/hhs?token=secret", "https://git.example:8443/ann/hhs")]
    [InlineData("git@git.example:ann/hhs.git", "https://git.example/ann/hhs.git")]
    [InlineData("ann@laptop.example:code/hhs", "")]
    [InlineData("http://127.0.0.1:3000/ann/hhs", "")]
    [InlineData("/data/hhs.git", "")]
    public async Task The_repository_URL_of_a_package_never_contains_credentials_or_a_local_path(string remote, string named)
    {
        await MakeRepositoryAsync("clone", "clone");
        await GitAsync("clone", "remote", "add", "origin", remote);
        Assert.Equal(("0.1.3", named), await PackedAsync("clone"));
    }

    private async Task MakeRepositoryAsync(string folder, string checkout)
    {
        foreach (string file in (string[])["Directory.Build.props", "build/Package.targets", "build/Version.targets"])
            _outside.Write($"{checkout}/{file}", Repository.Tests.Repository.Read(file));
        _outside.Write($"{checkout}/Small.csproj", """<Project Sdk="Microsoft.NET.Sdk"><Import Project="build/Package.targets" /></Project>""");
        await GitAsync(folder, "init");
        await GitAsync(folder, "add", ".");
        for (int i = 0; i < 3; i++)
            await GitAsync(folder, "-c", "user.name=Ann", "-c", "user.email=ann@git.example", "commit", "--no-gpg-sign", "--allow-empty", "-m", $"{i}");
    }

    private Task<string> GitAsync(string folder, params string[] arguments) => _outside.RunAsync("git", _outside.At(folder), arguments);

    private async Task<(string Version, string Repository)> PackedAsync(string checkout, params string[] options)
    {
        string said = await _outside.DotnetAsync(checkout, ["msbuild", "-t:NameTheRepository", "-getProperty:PackageVersion,RepositoryUrl", .. options]);
        var properties = JsonNode.Parse(said)!["Properties"]!;
        return ($"{properties["PackageVersion"]}", $"{properties["RepositoryUrl"]}");
    }
}
