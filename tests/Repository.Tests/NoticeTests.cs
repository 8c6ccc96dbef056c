using System.Text.RegularExpressions;

namespace Hhs.Repository.Tests;

/// <summary>The tool and the site hold code of others, and carry its copyright lines and licences.</summary>
public sealed partial class NoticeTests
{
    internal const string FileName = "THIRD-PARTY-NOTICES.txt";

    private const string OfTool = "src/Node/" + FileName;
    private const string OfSite = "src/Tab/wwwroot/" + FileName;

    [Fact]
    [Refuses(OfTool, "Akka.Gone ", Instead = "Akka.Remote ")]
    public void The_third_party_notices_of_the_tool_match_its_packages() => Compare(OfTool, Notices("src/Node", [], """
        Third-party notices of hhs

        hhs is part of Hhs.Actors, which has the MIT licence. It holds the packages below.
        Its launcher is part of .NET: Copyright (c) .NET Foundation and Contributors, MIT licence.
        The folder playground, if there is one, has notices of its own.
        """));

    // src/Tab is not in the solution, so it may not be restored. It has the packages of src/Replicas, and the runtime. The trimmer removes SQLite.
    // The SDK chooses the version of the runtime, so Hhs.Tab.csproj copies the runtime's notices when it publishes.
    [Fact]
    [Refuses(OfSite, "", Instead = "Paul Miller")]
    [Refuses("src/Tab/Hhs.Tab.csproj", "<PackageReference Include='Any' />")]
    public void The_third_party_notices_of_the_browser_runtime_match_its_packages_and_scripts()
    {
        Assert.DoesNotContain("<PackageReference", Repository.Read("src/Tab/Hhs.Tab.csproj"), StringComparison.Ordinal);
        var scripts = Repository.Files.Where(file => file.StartsWith("src/Tab/wwwroot/", StringComparison.Ordinal) && file.EndsWith(".js", StringComparison.Ordinal));
        var banners = scripts.Select(file => (File: file["src/Tab/wwwroot/".Length..], Text: BannerOf(file)))
            .Where(banner => banner.Text.Contains("Copyright", StringComparison.Ordinal));
        Compare(OfSite, Notices("src/Replicas", banners.Some(), """
            Third-party notices of hhs.js and its runtime

            These files are part of Hhs.Actors, which has the MIT licence. They are built from the packages and scripts below.
            The folder _framework also holds .NET: Copyright (c) .NET Foundation and Contributors, MIT licence.
            The notices of what .NET holds are in _framework/THIRD-PARTY-NOTICES.txt.
            """));
    }

    private static void Compare(string file, string now)
    {
        // Only if it differs, since other tests read it meanwhile.
        bool isApproved = Environment.GetEnvironmentVariable("HHS_APPROVE") == "1";
        if (isApproved && File.ReadAllText(Repository.At(file)) != now) File.WriteAllText(Repository.At(file), now);
        string before = Repository.Read(file);
        var gone = before.Split('\n').Except(now.Split('\n')).Select(line => "- " + line);
        var came = now.Split('\n').Except(before.Split('\n')).Select(line => "+ " + line);
        Assert.True(before == now,
            $"{file} is out of date:\n{string.Join('\n', gone.Take(20).Concat(came.Take(20)))}\n"
            + "If the new licences are acceptable, approve them and commit the file:\n  HHS_APPROVE=1 dotnet test tests/Repository.Tests");
    }

    private static string Notices(string project, IEnumerable<(string File, string Text)> banners, string introduction)
    {
        var packages = RestoredPackage.Of(project).OrderBy(package => package.Name, StringComparer.OrdinalIgnoreCase).Some();
        List<string> parts = [introduction, Heading("Packages")];
        parts.AddRange(packages.Select(package => $"{package.Name}\n  {package.Copyright}\n  Licence: {package.Licence ?? "its own file, below"}"));
        foreach (var (file, text) in banners) parts.AddRange([Heading($"The script {file}"), Tidy(text)]);
        foreach (string licence in packages.Select(package => package.Licence).OfType<string>().Select(Chosen).Distinct().Order(StringComparer.Ordinal))
            parts.AddRange([Heading($"The licence {licence}, with the copyright lines of its packages above"), Tidy(Repository.Read(TextOf(licence)))]);

        // Microsoft's packages each have a long file, with nearly the same sections.
        var shown = new HashSet<string>(StringComparer.Ordinal);
        foreach (var package in packages)
        {
            foreach (var (file, text) in package.Notices)
            {
                string[] sections = [.. Section().Split(Tidy(text)).Select(Tidy)];
                string[] fresh = [.. sections.Where(shown.Add)];
                string left = fresh.Length < sections.Length ? ", without the sections that stand above" : "";
                if (fresh.Length > 0) parts.AddRange([Heading($"{file} of {package.Name}{left}"), .. fresh]);
            }
        }
        return string.Join("\n\n", parts) + "\n";
    }

    // Of "A OR B" one is enough.
    private static string Chosen(string expression) => expression.Split(" OR ").FirstOrDefault(licence => Repository.Files.Contains(TextOf(licence)))
        ?? throw new InvalidOperationException($"a package has the licence {expression}: if that is acceptable, put its text into {TextOf("NAME")}");

    private static string TextOf(string licence) => $"tests/Repository.Tests/Licences/{licence}.txt";

    // The comment with which a script begins.
    private static string BannerOf(string script) => CommentMark().Replace(Banner().Match(Repository.Read(script)).Value, "");

    private static string Heading(string title) => $"{new string('=', 80)}\n{title}\n{new string('=', 80)}";

    private static string Tidy(string text) => string.Join('\n', text.ReplaceLineEndings("\n").Split('\n').Select(line => line.TrimEnd())).Trim('\n');

    [GeneratedRegex("^(?=License notice for )", RegexOptions.Multiline)]
    private static partial Regex Section();

    [GeneratedRegex(@"\A(/\*[\s\S]*?\*/|(//.*\n)+)")]
    private static partial Regex Banner();

    [GeneratedRegex(@"^(/\*!.*|\*/|// ?)", RegexOptions.Multiline)]
    private static partial Regex CommentMark();
}
