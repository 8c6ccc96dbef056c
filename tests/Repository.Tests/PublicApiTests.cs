using System.Reflection;

namespace Hhs.Repository.Tests;

/// <summary>The public surface of each library is a file that a reviewer reads: it changes on purpose or not at all.</summary>
public sealed class PublicApiTests
{
    public static TheoryData<string> Libraries => [.. Packages()];

    [Theory]
    [MemberData(nameof(Libraries))]
    [Refuses("tests/Repository.Tests/Approved/Hhs.Cluster.txt", "    void Gone()\n", For = "Hhs.Cluster")]
    public void The_public_API_matches_the_approved_file(string library)
    {
        string approved = ApprovedFile(library);
        string[] now = [.. PublicApi.Of(Assembly.Load(library)).Some()];
        if (Environment.GetEnvironmentVariable("HHS_APPROVE") == "1") File.WriteAllText(Repository.At(approved), string.Join('\n', now) + "\n");

        string[] before = File.Exists(Repository.At(approved)) ? [.. Repository.Lines(approved)] : [];
        var gone = before.Except(now).Select(line => "- " + line);
        var came = now.Except(before).Select(line => "+ " + line);
        Assert.True(before.SequenceEqual(now),
            $"The public surface of {library} has changed:\n{string.Join('\n', gone.Concat(came))}\n"
            + "If that is meant, approve it and commit the file:\n  HHS_APPROVE=1 dotnet test tests/Repository.Tests");
    }

    // A host app may wrap one in a generated proxy, or put a stand-in of its tests in its place. Neither can have members that it does not see.
    [Fact]
    [OwnSamples]
    public void Public_interfaces_have_no_internal_members()
    {
        var interfaces = Packages().SelectMany(library => Assembly.Load(library).GetExportedTypes()).Where(type => type.IsInterface).Some();
        Assert.Empty(interfaces.SelectMany(InternalMethods));
        Assert.Single(InternalMethods(typeof(IBadSample)));

        static IEnumerable<string> InternalMethods(Type type) => type.GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(method => method.IsAssembly)
            .Select(method => $"{type}.{method.Name}");
    }

    // Read from the projects, so that a new package cannot be forgotten here. The tool is no library, and Login has no public types.
    internal static IEnumerable<string> Packages() => Repository.ProductFiles
        .Where(file => file.EndsWith(".csproj", StringComparison.Ordinal))
        .Where(project => Repository.Read(project).Contains("Package.targets", StringComparison.Ordinal))
        .Select(project => Path.GetFileNameWithoutExtension(project))
        .Except(["Hhs.Node", "Hhs.Login"])
        .Some();

    private static string ApprovedFile(string library) => $"tests/Repository.Tests/Approved/{library}.txt";

    private interface IBadSample
    {
        internal void Hidden();
    }
}
