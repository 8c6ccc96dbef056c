using System.Text.RegularExpressions;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>Finds the texts of rules that users copy: in READMEs, the manual, the demo, the help, the co-op and the template.</summary>
internal static partial class ExampleTexts
{
    private static readonly string Root = FindRoot();

    /// <summary>Returns the paths of the files that have rules, from the repository's root.</summary>
    public static IEnumerable<string> Files()
    {
        var manual = Directory.EnumerateFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories);
        var projects = ((string[])["src", "src/Tab", "samples"]).SelectMany(folder => Directory.EnumerateDirectories(Path.Combine(Root, folder)));
        var pages = manual.Concat(projects.SelectMany(project => Directory.EnumerateFiles(project, "*.md")))
            .Select(path => Path.GetRelativePath(Root, path).Replace('\\', '/'));
        string[] known =
        [
            "README.md", "docs/peer-to-peer/rules.md", "src/Node/HelpScreens.cs",
            "samples/Coop/wwwroot/rules.json", "samples/Templates/Group/wwwroot/rules.json",
        ];
        return known.Union(pages.Where(page => In(page).Length > 0));
    }

    public static string[] In(string file)
    {
        string text = File.ReadAllText(Path.Combine(Root, file));
        return Path.GetExtension(file) == ".json" ? [ExampleSpace.Read(text).Text] : [.. RulesObject().Matches(text).Select(match => WithFields(match.Value, text))];
    }

    // In C#, a group's rules may leave the fields to the record beside them.
    private static string WithFields(string rules, string page) => RecordOfStrings().Matches(page).Aggregate(rules, (text, record) =>
    {
        string fields = string.Join(", ", record.Groups["name"].Captures.Select(name => $"\"{name.Value.ToLowerInvariant()}\": \"string\""));
        return Regex.Replace(text, $"(\"{record.Groups["type"]}s\": {{)(?=\\s*\"add\")", $"$1 \"fields\": {{ {fields} }},");
    });

    [GeneratedRegex(@"record (?<type>\w+)\((string (?<name>\w+)(, )?)+\);")]
    private static partial Regex RecordOfStrings();

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder!.FullName, "Hhs.Actors.sln"))) folder = folder.Parent;
        return folder.FullName;
    }

    // A JSON object that begins with "amend" or "maps" after an optional "$schema", up to its matching brace.
    [GeneratedRegex("""\{\s*("\$schema":\s*"[^"]*",\s*)?"(amend|maps)":(?>[^{}]+|(?<open>\{)|(?<-open>\}))*\}""")]
    private static partial Regex RulesObject();
}
