using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Hhs.Repository.Tests;

/// <summary>A build today and a build next year use the same packages.</summary>
public sealed partial class VersionTests
{
    private static IReadOnlyList<XElement> Versions => XDocument.Parse(Repository.Read("Directory.Packages.props")).Descendants("PackageVersion").Some();

    [Fact]
    [Refuses("Directory.Packages.props", "<PackageVersion Include='Any' Version='1.*' /></Project>", Instead = "</Project>")]
    public void Every_package_version_is_exact() => Assert.All(Versions, v => Assert.Matches(Exact(), (string?)v.Attribute("Version")));

    [Fact]
    [Refuses("Directory.Packages.props", "<PackageVersion Include='Akka' Version='1.0.0' /></Project>", Instead = "</Project>")]
    public void No_package_has_two_versions()
    {
        var twice = Versions.GroupBy(v => (string?)v.Attribute("Include")).Where(g => g.Count() > 1).Select(g => g.Key);
        Assert.Empty(twice);
    }

    [Fact]
    [Refuses("src/Bad.csproj", "<PackageReference Include='Akka' Version='1.0.0' />")]
    public void Package_versions_are_set_only_in_the_central_props_file()
    {
        var elsewhere = Projects().SelectMany(file => XDocument.Parse(Repository.Read(file)).Descendants("PackageReference")
            .Where(r => r.Attribute("Version") is not null || r.Attribute("VersionOverride") is not null)
            .Select(r => $"{file}: {(string?)r.Attribute("Include")}"));
        Assert.Empty(elsewhere);
    }

    [Fact]
    [Refuses("src/Bad.csproj", "<PackageReference Include='Unknown' />")]
    public void Every_package_that_is_used_has_a_version()
    {
        var known = Versions.Select(v => (string?)v.Attribute("Include")).ToHashSet();
        var unknown = Projects().SelectMany(file => XDocument.Parse(Repository.Read(file)).Descendants("PackageReference")
            .Where(r => !known.Contains((string?)r.Attribute("Include")))
            .Select(r => $"{file}: {(string?)r.Attribute("Include")}"));
        Assert.Empty(unknown);
    }

    [Fact]
    [Refuses("global.json", "\"12.", Instead = "\"11.")]
    public void The_sdk_is_pinned() => Assert.Matches("\"version\": \"11\\.0\\.\\d+\"", Repository.Read("global.json"));

    private static IEnumerable<string> Projects() =>
        Repository.Files.Where(f => f.EndsWith(".csproj", StringComparison.Ordinal) || f.EndsWith(".targets", StringComparison.Ordinal)).Some();

    [GeneratedRegex(@"^\d+(\.\d+){1,3}(-[A-Za-z][\w.-]*)?$")]
    private static partial Regex Exact();
}
