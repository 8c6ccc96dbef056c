using System.ComponentModel;
using System.Reflection;

namespace Hhs.Packages.Tests;

/// <summary>Packages of what this build has made, under a version that no package store of the machine knows, and programs that use them.</summary>
public sealed class Packed : IAsyncLifetime
{
    internal const string Collection = "Packed";
    internal const string Suffix = "build";

    /// <summary>A Directory.Build.props for projects that the SDK has made.</summary>
    internal const string Strict = "<Project><PropertyGroup><TreatWarningsAsErrors>true</TreatWarningsAsErrors><NuGetAudit>false</NuGetAudit></PropertyGroup></Project>";

    /// <summary>The runtime that the tests in a browser use, if it is published. Without this option, packing could publish one, for minutes.</summary>
    internal static string WithWebFolder => $"-p:HhsWebFolder={WebFolder}";

    internal static string WebFolder => Repository.Tests.Repository.At("artifacts/tab/wwwroot");

    internal Outside Outside { get; } = new();

    internal IReadOnlyDictionary<string, Package> Packages { get; private set; } = new Dictionary<string, Package>();

    /// <summary>The number of commits of the checkout; 0 where git cannot count them.</summary>
    internal string Commits { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        Commits = await GitAsync("rev-parse", "--is-shallow-repository") == "false" ? await GitAsync("rev-list", "--count", "HEAD", "--") ?? "0" : "0";
        string configuration = typeof(Packed).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        Outside.MakeFeed();
        await Outside.DotnetAsync(Repository.Tests.Repository.Root, "pack", "--no-build", "-c", configuration, "--version-suffix", Suffix, "-o", Outside.At("feed"), WithWebFolder);
        Packages = Directory.GetFiles(Outside.At("feed"), "*.nupkg").Select(file => new Package(file)).ToDictionary(p => p.Id, StringComparer.Ordinal);
    }

    // Null where git is missing, or does not take the folder for a repository.
    private async Task<string?> GitAsync(params string[] arguments)
    {
        if (!Path.Exists(Repository.Tests.Repository.At(".git"))) return null;
        try
        {
            using var git = Outside.Start("git", Repository.Tests.Repository.Root, arguments);
            string said = await git.StandardOutput.ReadToEndAsync();
            await git.WaitForExitAsync();
            return git.ExitCode == 0 ? said.Trim() : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Makes a project of a template, which is installed beside it and not on the machine.</summary>
    internal async Task NewAsync(string template, string name)
    {
        string[] hive = ["--debug:custom-hive", Outside.At($"{name}-hive")];
        await Outside.DotnetAsync("", ["new", "install", Directory.GetFiles(Outside.At("feed"), "Hhs.Templates.*").Single(), .. hive]);
        Outside.Write($"{name}/Directory.Build.props", Strict);
        await Outside.DotnetAsync(name, ["new", template, .. hive]);
    }

    /// <summary>Runs a program in a project of its own, with nothing but a package.</summary>
    internal Task<string> RunProgramAsync(string name, string package, string program)
    {
        WriteProject(name, package, program);
        return Outside.DotnetAsync(name, "run");
    }

    internal void WriteProject(string name, string package, string program, string sdk = "Microsoft.NET.Sdk", string property = "")
    {
        Outside.Write($"{name}/{name}.csproj", $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
                {property}
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{package}" Version="{Packages[package].Text("version")}" />
              </ItemGroup>
            </Project>
            """);
        Outside.Write($"{name}/Program.cs", program);
    }

    public ValueTask DisposeAsync()
    {
        Outside.Dispose();
        return ValueTask.CompletedTask;
    }
}

/// <summary>These tests share the packages of this build, and run one after the other.</summary>
[CollectionDefinition(Packed.Collection)]
public sealed class PackedCollection : ICollectionFixture<Packed>;
