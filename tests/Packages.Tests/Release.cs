namespace Hhs.Packages.Tests;

/// <summary>Packages as a release has them: made in a copy of the checkout, under a version that no package store of the machine knows.</summary>
public sealed class Release : IAsyncLifetime
{
    internal const string Collection = "Release";

    /// <summary>Where the checkout is. The folder above it is a solution of somebody else's: see <see cref="HostSolutionTests"/>.</summary>
    internal const string Checkout = "host/libs/hhs";

    internal Outside Outside { get; } = new();

    internal string Version { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        foreach (string file in Repository.Tests.Repository.Files)
        {
            string copy = Outside.At($"{Checkout}/{file}");
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Repository.Tests.Repository.At(file), copy);
        }
        Outside.MakeFeed();
        HostSolution.Write(Outside);
        // The build that is tested has had the analyzers, which take half of the time.
        await Outside.DotnetAsync(Checkout, "pack", "--version-suffix", "test", "-o", Outside.At("feed"), "-p:RunAnalyzers=false", Packed.WithWebFolder);
        Version = new Package(Directory.GetFiles(Outside.At("feed"), "hhs.*").Single()).Text("version");
    }

    public ValueTask DisposeAsync()
    {
        Outside.Dispose();
        return ValueTask.CompletedTask;
    }
}

/// <summary>These tests share one release, and run one after the other.</summary>
[CollectionDefinition(Release.Collection)]
public sealed class ReleaseCollection : ICollectionFixture<Release>;
