using System.Text.RegularExpressions;

namespace Hhs.Packages.Tests;

/// <summary>What a reader copies out of the documents runs in an empty project that has the package.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed partial class SampleTests(Packed packed)
{
    /// <summary>Documents whose first sample is a part of an app, or never ends: its package, its SDK, and the names that the app has declared before.</summary>
    private static readonly Dictionary<string, (string Package, string Sdk, string Declarations)> Parts = new(StringComparer.Ordinal)
    {
        ["docs/peer-to-peer/sharing.md"] = ("Hhs.Actors", "Microsoft.NET.Sdk", ""),
        ["docs/platforms/devices.md"] = ("Hhs.Peer", "Microsoft.NET.Sdk", "string folder = args[0], relay = args[1];"),
        ["docs/start/efcore-tutorial.md"] = ("Hhs.Peer", "Microsoft.NET.Sdk", ""),
    };

    public static TheoryData<string> PartsOfApps => [.. Parts.Keys];

    /// <summary>Samples that are whole programs, by their document and place in it.</summary>
    public static TheoryData<string, int> Programs => [.. Repository.Tests.Repository.Files.Where(f => f.EndsWith(".md", StringComparison.Ordinal))
        .Where(file => !Parts.ContainsKey(file))
        .SelectMany(file => Enumerable.Range(0, ProgramsOf(file).Length).Select(i => (file, i)))];

    [Theory]
    [MemberData(nameof(Programs))]
    public async Task Each_sample_program_of_the_manual_runs_unchanged_against_the_packages(string document, int index)
    {
        string name = $"Sample{Programs.TakeWhile(row => row.Data != (document, index)).Count()}";
        Assert.NotEmpty(await packed.RunProgramAsync(name, "Hhs.Actors", ProgramsOf(document)[index]));
    }

    // The tests that these samples are copied from run them, against a server.
    [Theory]
    [MemberData(nameof(PartsOfApps))]
    public async Task Each_app_snippet_of_the_manual_compiles_with_only_its_own_package(string document)
    {
        var (package, sdk, declarations) = Parts[document];
        string sample = Assert.Single(ProgramsOf(document));
        int afterUsings = sample.IndexOf("\n\n", StringComparison.Ordinal);
        string name = $"{Path.GetFileNameWithoutExtension(document)}App";
        packed.WriteProject(name, package, sample.Insert(afterUsings, declarations), sdk);
        await packed.Outside.DotnetAsync(name, "build");
        Assert.True(File.Exists(packed.Outside.At($"{name}/bin/Debug/net11.0/{name}.dll")));
    }

    [Fact]
    public async Task The_program_of_the_README_runs_with_the_one_property_that_the_README_names()
    {
        const string Property = "<HhsUsings>true</HhsUsings>";
        string readme = Repository.Tests.Repository.Read("README.md");
        Assert.Contains(Property, readme, StringComparison.Ordinal);
        packed.WriteProject("Readme", "Hhs.Actors", Code().Match(readme).Groups["code"].Value, property: Property);
        Assert.Contains("Post in your own name.", await packed.Outside.DotnetAsync("Readme", "run"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_readme_of_the_main_package_contains_a_sample_program() => Assert.NotEmpty(ProgramsOf("src/Actors/README.md"));

    [Fact]
    public async Task The_sample_in_the_readme_of_the_cluster_package_starts_a_node()
    {
        string sample = Code().Match(Repository.Tests.Repository.Read("src/Cluster/README.md")).Groups["code"].Value;
        // In place of a database server.
        const string Store = """(Hhs.Actors.Journal.IJournal)Activator.CreateInstance(Type.GetType("Hhs.Replicas.MemoryJournal, Hhs.Replicas")!)!""";
        string program = sample.Replace("FromConfig(config)", $"FromConfig(config) with {{ Store = {Store} }}", StringComparison.Ordinal);
        Assert.NotEqual(sample, program);
        packed.Outside.Write("ClusterApp/hhs.conf", """
            hhs { identity-file = "identity.json", listen = ["ws://127.0.0.1:0"] }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        Assert.Contains("ws://127.0.0.1:", await packed.RunProgramAsync("ClusterApp", "Hhs.Cluster", program + "Console.WriteLine(node.Address());"), StringComparison.Ordinal);
    }

    internal static string[] ProgramsOf(string document) => [.. Sample().Matches(Repository.Tests.Repository.Read(document)).Select(m => m.Groups["code"].Value)];

    // Apps of samples/ are run by SampleAppTests.
    [GeneratedRegex(@"<!-- sample: (tests|extensions)/\S+ -->\n```csharp\n(?<code>using [\w.]+;.*?)```", RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Code();
}
