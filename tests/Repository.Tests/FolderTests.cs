using System.Text.RegularExpressions;

namespace Hhs.Repository.Tests;

/// <summary>Each folder uses only the folders after it in docs/internals/folders.md. That page also lists each core file that uses a feature.</summary>
/// <remarks>By folder and not by namespace: a public type keeps its full name wherever its file goes.</remarks>
public sealed partial class FolderTests
{
    [Fact]
    [Refuses("src/Model/Hashing/Bad.cs", "using Hhs.Model.Identity;\nnamespace Hhs.Model.Hashing;\nclass Bad(KeyId key);")]
    [Refuses("src/Model/Hashing/Bad.cs", "namespace Hhs.Model;\nclass Bad { object Empty => Position.Empty; }")]
    [Refuses("src/Model/Hashing/Bad.cs", "namespace Hhs.Model;\nclass Bad { List<Position> Position; }")]
    [Refuses("src/Model/Hashing/Bad.cs", "namespace Hhs.Model.Hashing;\nclass Bad(DagLog log);")]   // the project imports its namespace
    public void Source_folders_depend_only_on_folders_in_lower_layers()
    {
        var order = Order;
        // The SQLite store calls its migrations when it opens an old file, and they work on the store's own classes.
        var ordered = Uses().Where(use => use.Feature is null && (use.File.Folder, use.Folder) is not ("Sqlite/Journal", "Sqlite/Migrations"));
        var up = ordered.Where(use => Array.IndexOf(order, use.Folder) > Array.IndexOf(order, use.File.Folder));
        Rule.NoneOf(up.Select(use => $"{use.File.Path} uses {use.Name} of {use.Folder}"), "a lower folder uses a higher one; move the type, or pass in what is needed");
    }

    [Fact]
    [Refuses("src/Model/Hashing/Bad.cs", "using Hhs.Model.Types.Sealed;\nnamespace Hhs.Model.Hashing;\nclass Bad(PrivateType type);")]
    [Refuses("docs/internals/folders.md", "| Model | Encryption | `ContentHash` |\n")]
    public void The_documentation_of_source_folders_lists_exactly_the_core_files_that_use_a_feature()
    {
        var found = Uses().Where(use => use.Feature is not null).Select(use => $"{use.Feature}: {Path.GetFileNameWithoutExtension(use.File.Path)}").Some();
        string[] listed = [.. FeatureRow().Matches(Repository.Read("docs/internals/folders.md")).SelectMany(row =>
            row.Groups["file"].Captures.Select(file => $"{row.Groups["project"]}/{row.Groups["feature"]}: {file}"))];
        Rule.NoneOf(found.Except(listed), "move the code into the feature's folder, or add the file to the table in docs/internals/folders.md");
        Rule.NoneOf(listed.Except(found), "the file no longer uses the feature: remove it from the table in docs/internals/folders.md");
    }

    [Fact]
    [Refuses("src/Model/Unlisted/Bad.cs", "")]
    public void Every_source_folder_is_listed_in_the_documentation_of_source_folders()
    {
        string[] folders = [.. Sources.Select(FolderOf).Distinct()];
        Assert.Equal(folders.Order(StringComparer.Ordinal), Order.Order(StringComparer.Ordinal));
    }

    private static IEnumerable<Use> Uses()
    {
        var (files, order) = (Sources.Select(path => new SourceFile(path)).ToList(), Order);
        // A partial type lies where its lowest part does: a part above may add what the lower folders do not know.
        var declared = files.SelectMany(file => file.Declared.Select(type => (Type: type, File: file))).GroupBy(d => (d.Type, d.File.Namespace))
            .Select(parts => parts.MinBy(part => Array.IndexOf(order, part.File.Folder))).ToLookup(d => d.Type, d => d.File);
        foreach (var file in files)
        {
            foreach (string name in file.Named)
            {
                foreach (string folder in declared[name].Where(d => file.Sees(d.Namespace)).Select(d => d.Folder).Distinct())
                    yield return new(file, name, folder);
            }
        }
    }

    private static IEnumerable<string> Sources => Order.Select(folder => folder.Split('/')[0]).Distinct().Select(Repository.ProjectFolder).SelectMany(Repository.Sources).Some();

    private static string FolderOf(string path) => string.Join('/', path.Split('/')[1..^1]);

    /// <summary>A file names a type that is declared in <paramref name="Folder"/>.</summary>
    private sealed record Use(SourceFile File, string Name, string Folder)
    {
        /// <summary>The project and feature, if the page must list this use in its table; otherwise null.</summary>
        public string? Feature => (File.Folder.Split('/'), Folder.Split('/')) switch
        {
            ([_, "Features" or "Migrations", ..], _) => null,
            ([var own, ..], [var project, "Features", var feature, ..]) when own == project => $"{project}/{feature}",
            (["Model", "Types"], ["Model", "Edits" or "Permissions" or "States"]) => Folder,
            _ => null,
        };
    }

    /// <summary>What a file declares and names, by its text: top-level types alone, as nested ones are named through them.</summary>
    private sealed class SourceFile
    {
        private readonly HashSet<string> _usings;

        public SourceFile(string path)
        {
            string code = Literal().Replace(string.Join('\n', Repository.Code(path).Select(line => line.Text)), "");
            (Path, Folder) = (path, FolderOf(path));
            Namespace = NamespaceLine().Match(code).Groups[1].Value;
            string project = Folder.Split('/')[0];
            var ofProject = UsingItem().Matches(Repository.Read($"{Repository.ProjectFolder(project)}/Hhs.{project}.csproj") + Repository.Read(SharedUsings));
            _usings = [.. UsingLine().Matches(code).Concat(ofProject).Select(m => m.Groups[1].Value)];
            Declared = [.. Declaration().Matches(code).Select(m => m.Groups[1].Value)];
            var members = MemberName().Matches(code).Select(m => m.Groups["name"].Value);
            var types = TypeBeforeName().Matches(code).Select(m => m.Value);
            // In a project's one namespace, a member may have the name of an unrelated type.
            Named = [.. Name().Matches(UsingLine().Replace(code, "")).Select(m => m.Value).Except(members.Except(types))];
        }

        public string Path { get; }

        public string Folder { get; }

        public string Namespace { get; }

        public IReadOnlyList<string> Declared { get; }

        public IReadOnlyList<string> Named { get; }

        // A child sees what its parents declare without a using line.
        public bool Sees(string space) => _usings.Contains(space) || Namespace == space || Namespace.StartsWith(space + ".", StringComparison.Ordinal);
    }

    // From the lowest to the highest: the page has a heading for each project, and below it its folders, with commas between them.
    private static string[] Order => [.. FoldersOfThePage().Reverse()];

    private static IEnumerable<string> FoldersOfThePage()
    {
        string project = "";
        foreach (Match line in HeadingOrFolder().Matches(Repository.Read("docs/internals/folders.md").Split("\n## Core files")[0]))
        {
            if (line.Groups["project"] is { Success: true, Value: var heading }) project = heading;
            else yield return line.Groups["folder"].Value is var folder && folder == "." ? project : $"{project}/{folder}";
        }
    }

    private const string SharedUsings = "build/ModelUsings.props";

    [GeneratedRegex(@"^## (?<project>\w+)|(?<=^## (?s:.*))`(?<folder>[\w./]+)`", RegexOptions.Multiline)]
    private static partial Regex HeadingOrFolder();

    [GeneratedRegex(@"""(?:\\.|[^""\\\n])*""")]
    private static partial Regex Literal();

    [GeneratedRegex(@"^\| (?<project>\w+) \| (?<feature>\w+) \| (?:`(?<file>[\w.]+)`,? )+\|$", RegexOptions.Multiline)]
    private static partial Regex FeatureRow();

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex(@"^using (?:static )?([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex UsingLine();

    [GeneratedRegex(@"<Using Include=""([\w.]+)""")]
    private static partial Regex UsingItem();

    [GeneratedRegex(@"^(?:(?:public|internal|sealed|static|abstract|closed|partial|readonly|ref|unsafe)\s+)*(?:class|struct|interface|enum|record(?:\s+(?:class|struct))?|delegate\s+[^(]+)\s+(\w+<?)", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    // A generic type has its bracket, because another type may have the same name without one.
    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*<?")]
    private static partial Regex Name();

    // After a type or a list's first field, before an assignment, or alone in a line of an enum.
    [GeneratedRegex(@"(\b([A-Z]\w*|bool|byte|int|long|string|void|class|record|struct)|(?<![= ])[>\]])\?? (?<name>[A-Z]\w*)|(?<=int \w+, )(?<name>\w+)|(?<![\w.])(?<name>[A-Z]\w*)( = |(?<=\n +\w+),\n)")]
    private static partial Regex MemberName();

    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*(?=(\?|\[\])? (?!or |and |is |when |with )[_A-Za-z]|(?<=<[\w, ]+)[,>])")]
    private static partial Regex TypeBeforeName();
}
