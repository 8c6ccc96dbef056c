using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Packages.Tests;

/// <summary>What the packages of this build say and have.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed partial class PackageTests(Packed packed)
{
    [Fact]
    public void Packing_produces_exactly_fifteen_libraries_the_templates_and_the_tool() => Assert.Equal(
        ["Hhs.Actors", "Hhs.Blazor", "Hhs.Cluster", "Hhs.EntityFrameworkCore", "Hhs.Files", "Hhs.Groups", "Hhs.Hosting", "Hhs.Login", "Hhs.Loop",
            "Hhs.Model", "Hhs.Peer", "Hhs.Protocols", "Hhs.Replicas", "Hhs.Sql", "Hhs.Sqlite", "Hhs.Templates", "hhs"],
        packed.Packages.Keys.Order(StringComparer.Ordinal));

    [Fact]
    public void All_packages_have_the_commit_count_in_their_version_and_depend_on_each_other_at_that_version()
    {
        string series = XDocument.Load(Repository.Tests.Repository.At("Directory.Build.props")).Descendants("VersionSeries").Single().Value;
        string version = $"{series}.{packed.Commits}-{Packed.Suffix}";
        Assert.All(packed.Packages.Values, package => Assert.Equal(version, package.Text("version")));
        var ours = packed.Packages.Values.SelectMany(package => package.Dependencies).Where(needed => packed.Packages.ContainsKey(needed.Key));
        Assert.All(ours, needed => Assert.Equal($"[{version}]", needed.Value));
    }

    [Fact]
    public void A_package_that_sees_the_internals_of_another_requires_its_exact_version_directly_or_through_exact_dependencies()
    {
        // The tool has no dependencies, because it contains its libraries.
        var libraries = packed.Packages.Values.Where(package => package.IsLibrary).ToDictionary(package => package.Id, StringComparer.Ordinal);
        var uses = libraries.Values
            .SelectMany(owner => owner.ReadFriends().Where(libraries.ContainsKey).Select(user => (User: user, Owner: owner.Id)))
            .ToList();
        Assert.Contains(("Hhs.EntityFrameworkCore", "Hhs.Replicas"), uses);
        Assert.All(uses, use => Assert.Contains(use.Owner, PinnedBy(use.User)));

        IEnumerable<string> PinnedBy(string id) => libraries[id].Dependencies
            .Where(needed => libraries.TryGetValue(needed.Key, out var other) && needed.Value == $"[{other.Text("version")}]")
            .SelectMany(needed => PinnedBy(needed.Key).Append(needed.Key));
    }

    [Theory]
    [InlineData("Hhs.Model")]
    [InlineData("Hhs.Protocols")]
    [InlineData("Hhs.Replicas")]
    [InlineData("Hhs.Groups")]
    [InlineData("Hhs.Sqlite")]
    [InlineData("Hhs.Loop")]
    [InlineData("Hhs.Login")]
    [InlineData("Hhs.Peer")]
    [InlineData("Hhs.Blazor")]
    [InlineData("Hhs.Actors")]
    [InlineData("Hhs.Cluster")]
    [InlineData("Hhs.Hosting")]
    [InlineData("Hhs.EntityFrameworkCore")]
    [InlineData("Hhs.Files")]
    [InlineData("Hhs.Sql")]
    [InlineData("Hhs.Templates")]
    [InlineData("hhs")]
    public void Each_package_has_a_description_tags_a_readme_and_the_MIT_licence(string id)
    {
        var package = packed.Packages[id];
        Assert.Equal("MIT", package.Text("license"));
        Assert.InRange(package.Text("description").Length, 50, 300);
        Assert.NotEmpty(package.Text("tags"));
        string readme = package.Read(package.Text("readme"));
        Assert.StartsWith($"# {id}\n", readme, StringComparison.Ordinal);
        // Beside the package there is no repository that a link could lead into.
        Assert.DoesNotMatch(RelativeLink(), readme);
    }

    // That one is run outside the checkout: see SampleTests.
    [Fact]
    public void The_readme_in_the_package_contains_the_tested_sample() =>
        Assert.Contains(SampleTests.ProgramsOf("src/Actors/README.md")[0], packed.Packages["Hhs.Actors"].Read("README.md"), StringComparison.Ordinal);

    [Theory]
    [InlineData("Hhs.Model", "Hhs.Model.Types.Set.SetOptions")]
    [InlineData("Hhs.Protocols", "Hhs.Protocols.InvitationCodec")]
    [InlineData("Hhs.Actors", "Hhs.Actors.Node.HhsNode")]
    [InlineData("Hhs.Peer", "Hhs.Peer.HhsPeer")]
    [InlineData("Hhs.Blazor", "Microsoft.Extensions.DependencyInjection.HhsPeerServiceCollectionExtensions")]
    [InlineData("Hhs.Cluster", "Hhs.Cluster.ClusterNode")]
    [InlineData("Hhs.Hosting", "Microsoft.Extensions.DependencyInjection.HhsServiceCollectionExtensions")]
    [InlineData("Hhs.EntityFrameworkCore", "Hhs.EntityFrameworkCore.RowSync")]
    [InlineData("Hhs.Files", "Hhs.Files.ObjectFiles")]
    [InlineData("Hhs.Sql", "Hhs.Sql.NodeQueries")]
    public void Each_library_package_includes_its_XML_documentation(string id, string type) => Assert.NotEmpty(packed.Packages[id].SummaryOf(type));

    // A version alone is the lowest that will do, so a host may have its own newer one.
    [Theory]
    [InlineData("Hhs.Model", "BouncyCastle.Cryptography", "libsodium")]
    [InlineData("Hhs.Protocols", "Hhs.Model")]
    [InlineData("Hhs.Replicas", "ADRaffy.ENSNormalize", "Hhs.Model", "Hhs.Protocols")]
    [InlineData("Hhs.Groups", "Hhs.Model", "Hhs.Protocols", "Hhs.Replicas")]
    [InlineData("Hhs.Loop", "Hhs.Groups", "Hhs.Model", "Hhs.Protocols", "Hhs.Replicas")]
    [InlineData("Hhs.Login", "Hhs.Loop")]
    [InlineData("Hhs.Peer", "Hhs.Login", "Hhs.Loop", "Hhs.Model", "Hhs.Protocols", "Hhs.Replicas", "Hhs.Sqlite")]
    [InlineData("Hhs.Blazor", "Hhs.Peer")]
    [InlineData("Hhs.Sqlite", "Hhs.Model", "Hhs.Replicas", "SQLite", "SQLitePCLRaw.bundle_e_sqlite3", "SQLitePCLRaw.core")]
    [InlineData("Hhs.Actors", "Akka", "Hhs.Groups", "Hhs.Model", "Hhs.Protocols", "Hhs.Replicas", "Hhs.Sqlite",
        "Microsoft.Data.Sqlite", "NSec.Cryptography", "Npgsql", "SQLitePCLRaw.bundle_e_sqlite3", "SQLitePCLRaw.core")]
    [InlineData("Hhs.Cluster", "Akka.Cluster.Sharding", "Akka.Persistence.Sql", "Hhs.Actors", "Hyperion", "LightningDB", "System.Linq.Async")]
    [InlineData("Hhs.Hosting", "Akka.Hosting", "Hhs.Actors", "Hhs.Login")]
    [InlineData("Hhs.EntityFrameworkCore", "Hhs.Hosting", "Microsoft.EntityFrameworkCore.Relational")]
    [InlineData("Hhs.Files", "CsvHelper", "ExcelDataReader", "Hhs.Actors")]
    [InlineData("Hhs.Sql", "Hhs.Actors", "Microsoft.Data.Sqlite", "Npgsql", "SQLitePCLRaw.bundle_e_sqlite3", "SQLitePCLRaw.core")]
    [InlineData("hhs")]
    public void Each_package_has_exactly_the_expected_dependencies_and_no_upper_bound_on_third_party_versions(string id, params string[] needed)
    {
        var dependencies = packed.Packages[id].Dependencies;
        Assert.Equal(needed, dependencies.Keys.Order(StringComparer.Ordinal));
        Assert.All(dependencies.Keys.Except(packed.Packages.Keys), other => Assert.Matches(AtLeast(), dependencies[other]));
    }

    [Theory]
    [InlineData("e_sqlite3")]
    [InlineData("libsodium")]
    public void The_tool_package_includes_native_libraries_for_Linux_macOS_and_Windows(string library)
    {
        var files = packed.Packages["hhs"].Files;
        Assert.All((string[])["linux-arm64", "linux-musl-x64", "linux-x64", "osx-arm64", "osx-x64", "win-arm64", "win-x64"],
            platform => Assert.Contains(files, f => f.Contains($"/runtimes/{platform}/native/", StringComparison.Ordinal) && f.Contains(library, StringComparison.Ordinal)));
        Assert.DoesNotContain(files, f => f.Contains("/runtimes/ios", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("PublishTrimmed")]
    [InlineData("PublishAot")]
    public async Task Publishing_a_trimmed_or_NativeAOT_app_with_Hhs_Actors_fails_and_points_to_Hhs_Peer(string property)
    {
        using var outside = new Outside();
        outside.Write("app.proj", packed.Packages["Hhs.Actors"].Read("buildTransitive/Hhs.Actors.targets").Replace("</Project>", "<Target Name=\"PrepareForPublish\" /></Project>", StringComparison.Ordinal));
        await outside.DotnetAsync("", "msbuild", "app.proj", "-t:PrepareForPublish");
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => outside.DotnetAsync("", "msbuild", "app.proj", "-t:PrepareForPublish", $"-p:{property}=true"));
        Assert.Contains("HHS0001", refused.Message, StringComparison.Ordinal);
        Assert.Contains("Hhs.Peer", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_hosting_package_includes_the_browser_scripts_and_runtime_but_no_HTML_page()
    {
        Assert.SkipUnless(Directory.Exists(Packed.WebFolder), "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        var files = packed.Packages["Hhs.Hosting"].Files;
        var runtime = Directory.GetFiles(Path.Combine(Packed.WebFolder, "_framework")).Select(file => $"_framework/{Path.GetFileName(file)}");
        Assert.All([.. runtime, "hhs.js", "hhs.d.ts", "react.js", "rules.schema.json", "worker.js", "offline.js"],
            file => Assert.Contains($"hhs-web/{file}", files));
        Assert.DoesNotContain(files, file => file.Contains(".html", StringComparison.Ordinal) || file.Contains("playground", StringComparison.Ordinal));
    }

    [Fact]
    public void The_tool_package_includes_third_party_notices() =>
        Assert.Contains("\nAkka.Remote ", packed.Packages["hhs"].Read($"tools/net11.0/any/{Notices}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("hhs", "tools/net11.0/any/playground")]
    [InlineData("Hhs.Hosting", "hhs-web")]
    public void The_packaged_browser_runtime_includes_third_party_notices(string id, string folder)
    {
        Assert.SkipUnless(Directory.Exists(Packed.WebFolder), "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        Assert.Contains("@noble/ciphers", packed.Packages[id].Read($"{folder}/{Notices}"), StringComparison.Ordinal);
        Assert.Contains(".NET", packed.Packages[id].Read($"{folder}/_framework/{Notices}"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_tool_package_includes_the_playground()
    {
        Assert.SkipUnless(Directory.Exists(Packed.WebFolder), "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        Assert.All(["index.html", "_framework/dotnet.js"], file => Assert.Contains($"tools/net11.0/any/playground/{file}", packed.Packages["hhs"].Files));
    }

    [Fact]
    public void Dotnet_pack_also_builds_the_npm_package_with_the_same_version()
    {
        Assert.SkipUnless(Directory.Exists(Packed.WebFolder), "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm
        using var file = File.OpenRead(packed.Outside.At($"feed/hhs-actors-{packed.Packages["hhs"].Text("version")}.tgz"));
        using var archive = new TarReader(new GZipStream(file, CompressionMode.Decompress));
        var names = new List<string>();
        while (archive.GetNextEntry() is { } entry) names.Add(entry.Name);
        Assert.All(["hhs.js", "hhs.d.ts", "react.js", "rules.schema.json", "runtime/worker.js", "runtime/_framework/dotnet.js"],
            name => Assert.Contains($"package/{name}", names));
        Assert.All(["group-app.js", "group-app.d.ts", "group-app/style.css"],
            name => Assert.Contains($"package/{name}", names));
        Assert.All(["runtime", "runtime/_framework"], folder => Assert.Contains($"package/{folder}/{Notices}", names));
    }

    [Theory]
    [InlineData("Microsoft.NET.Sdk.Web", true)]
    [InlineData("Microsoft.NET.Sdk.Worker", false)]
    public async Task Only_web_projects_get_the_browser_scripts_copied_to_their_output(string sdk, bool getsThem)
    {
        using var outside = new Outside();
        outside.Write("package/buildTransitive/Hhs.Hosting.targets", packed.Packages["Hhs.Hosting"].Read("buildTransitive/Hhs.Hosting.targets"));
        outside.Write("package/hhs-web/_framework/dotnet.js", "");
        outside.Write("app/app.csproj", $"""
            <Project Sdk="{sdk}">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
              <Import Project="../package/buildTransitive/Hhs.Hosting.targets" />
            </Project>
            """);
        await outside.DotnetAsync("app", "msbuild", "-restore", "-t:AssignTargetPaths;_CopySourceItemsToOutputDirectory", "-p:OutDir=out/", "-p:UseAppHost=false", "-p:StaticWebAssetsEnabled=false");
        Assert.Equal(getsThem, File.Exists(outside.At("app/out/hhs-web/_framework/dotnet.js")));
    }

    private const string Notices = "THIRD-PARTY-NOTICES.txt";

    [GeneratedRegex(@"\]\((?!https://)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"^\d[\w.-]*$")]
    private static partial Regex AtLeast();
}
