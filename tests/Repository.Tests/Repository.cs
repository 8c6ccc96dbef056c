using System.Text.RegularExpressions;

namespace Hhs.Repository.Tests;

/// <summary>The files of this repository, as these tests read them.</summary>
internal static partial class Repository
{
    // Of this thread alone, since other tests read the real files meanwhile.
    [ThreadStatic]
    private static Pretence? _pretence;

    /// <summary>The folder of the solution file.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>A file or folder by its path from the root.</summary>
    public static string At(string path) => Path.Combine(Root, path);

    /// <summary>The text of a file by its path from the root.</summary>
    public static string Read(string path) => _pretence?.Read(path) ?? File.ReadAllText(At(path));

    /// <summary>The lines of a file by its path from the root.</summary>
    public static IEnumerable<string> Lines(string path)
    {
        using var text = new StringReader(Read(path));
        while (text.ReadLine() is { } line) yield return line;
    }

    /// <summary>Paths from the root of all files that belong to the repository: no build output, no tool's folder.</summary>
    public static IReadOnlyList<string> Files => _pretence?.Files ?? RealFiles;

    /// <summary>The C# files under a folder.</summary>
    public static IEnumerable<string> Sources(string folder) =>
        Files.Where(f => f.StartsWith(folder + "/", StringComparison.Ordinal) && f.EndsWith(".cs", StringComparison.Ordinal));

    /// <summary>The files of the packages and the tool: those in src, and those of the extensions without their tests.</summary>
    public static IEnumerable<string> ProductFiles => Files.Where(f => f.Split('/')[0] is "src" or "extensions" && !IsTest(f));

    /// <summary>The C# files among <see cref="ProductFiles"/>.</summary>
    public static IEnumerable<string> ProductSources => ProductFiles.Where(f => f.EndsWith(".cs", StringComparison.Ordinal));

    /// <summary>The C# files of all suites and their support code.</summary>
    public static IEnumerable<string> TestSources => Files.Where(f => IsTest(f) && f.EndsWith(".cs", StringComparison.Ordinal));

    public static bool IsTest(string path) => path.Split('/') switch
    {
        ["tests", ..] => true,
        ["extensions", var project, _, ..] => project.EndsWith(".Tests", StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>The folder of a project such as <c>Model</c> or <c>Sql</c>.</summary>
    public static string ProjectFolder(string project) => Directory.Exists(At($"extensions/{project}")) ? $"extensions/{project}" : $"src/{project}";

    /// <summary>The lines of a C# file without comments, so that a rule about code does not trip over prose.</summary>
    public static IEnumerable<(int Number, string Text)> Code(string path) =>
        Lines(path).Select((text, index) => (index + 1, Comment().Replace(text, "")));

    /// <summary>Until the result is disposed, this thread reads another text in one file.</summary>
    public static IDisposable Pretend(string path, string text) => _pretence = new([.. RealFiles.Union([path])], file => file == path ? text : null);

    /// <summary>Until the result is disposed, this thread finds no files, and reads no text in any.</summary>
    public static IDisposable PretendEmpty() => _pretence = new([], _ => "");

    private static IReadOnlyList<string> RealFiles { get; } = [.. Walk(Root).Select(FromRoot).Order(StringComparer.Ordinal)];

    private static string FromRoot(string path) => Path.GetRelativePath(Root, path).Replace('\\', '/');

    private static IEnumerable<string> Walk(string folder)
    {
        // In a Git worktree, .git is a file.
        foreach (string file in Directory.EnumerateFiles(folder).Where(file => Path.GetFileName(file) != ".git")) yield return file;
        foreach (string inner in Directory.EnumerateDirectories(folder))
        {
            string name = Path.GetFileName(inner);
            bool ours = name is not ("artifacts" or "bin" or "obj" or "TestResults" or "node_modules") && !name.EndsWith(".hhs-data", StringComparison.Ordinal) && (name[0] != '.' || name is ".ci" or ".github");
            if (!ours) continue;
            foreach (string file in Walk(inner)) yield return file;
        }
    }

    // From the folder of the test's assembly, not the working folder: the tests may be run from anywhere.
    private static string FindRoot()
    {
        for (string? folder = AppContext.BaseDirectory; folder is not null; folder = Path.GetDirectoryName(folder))
            if (File.Exists(Path.Combine(folder, "Hhs.Actors.sln"))) return folder;
        throw new InvalidOperationException($"no Hhs.Actors.sln above {AppContext.BaseDirectory}");
    }

    private sealed record Pretence(IReadOnlyList<string> Files, Func<string, string?> Read) : IDisposable
    {
        public void Dispose() => _pretence = null;
    }

    [GeneratedRegex(@"(?<![:""])//.*$|^\s*\*.*$")]
    private static partial Regex Comment();
}
