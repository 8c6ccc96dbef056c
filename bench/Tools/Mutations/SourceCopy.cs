using System.Diagnostics;
using System.Text;

namespace Hhs.Bench.Mutations;

/// <summary>Copy of the repository's sources whose code can be changed, with a hostile world that runs it.</summary>
internal sealed class SourceCopy
{
    private readonly string _root, _copy, _world;

    /// <param name="name">Its folder under <c>artifacts</c>; kept, so that the next time only what differs is built.</param>
    public SourceCopy(string name)
    {
        _root = Directory.GetCurrentDirectory();
        while (!File.Exists(Path.Combine(_root, "Hhs.Actors.sln")))
            _root = Path.GetDirectoryName(_root) ?? throw new InvalidOperationException("to be called within the repository");
        _copy = Path.Combine(_root, "artifacts", name);
        _world = Path.Combine(_copy, "world");
        foreach (string file in Directory.EnumerateFiles(AppContext.BaseDirectory, "*", SearchOption.AllDirectories))
            Write(Path.Combine(_world, Path.GetRelativePath(AppContext.BaseDirectory, file)), File.ReadAllBytes(file));
    }

    /// <summary>The projects that the world runs, each behind those that it builds on.</summary>
    public static readonly string[] Projects = ["src/Model", "src/Protocols", "src/Replicas", "src/Groups", "src/Loop", "extensions/Login", "src/Peer"];

    /// <summary>The text of a file as it is in the repository.</summary>
    public string Read(string file) => File.ReadAllText(Path.Combine(_root, file));

    /// <summary>C# files of a project.</summary>
    public IEnumerable<string> FilesOf(string project) => Sources(_root, project).Where(file => file.EndsWith(".cs", StringComparison.Ordinal));

    /// <summary>
    /// Makes all files as they are in the repository, but for some. Only those that differ are written, so that only what has changed is built again.
    /// </summary>
    /// <param name="changed">The texts of these.</param>
    public void Restore(IEnumerable<KeyValuePair<string, string>> changed)
    {
        var texts = new Dictionary<string, string>(changed, StringComparer.Ordinal);
        string[] files = [.. Folders.SelectMany(folder => Sources(_root, folder)), .. Directory.EnumerateFiles(_root).Select(file => Path.GetFileName(file))];
        foreach (string file in files.Where(file => !texts.ContainsKey(file))) Write(Path.Combine(_copy, file), File.ReadAllBytes(Path.Combine(_root, file)));
        foreach (var (file, text) in texts) Write(Path.Combine(_copy, file), Encoding.UTF8.GetBytes(text));
        foreach (string file in Folders.SelectMany(folder => Sources(_copy, folder)).Except(files).Except(texts.Keys)) File.Delete(Path.Combine(_copy, file));
    }

    /// <summary>Builds a project of the copy, and those that it needs.</summary>
    public void Build(string project)
    {
        Compile(project);
        foreach (string built in Projects.Union([project]))
        {
            string library = $"Hhs.{Path.GetFileName(built)}.dll";
            Write(Path.Combine(_world, library), File.ReadAllBytes(Path.Combine(_copy, built, "bin", "Release", "net11.0", library)));
        }
    }

    /// <summary>Builds a test project of the copy, and returns the path of its assembly.</summary>
    public string BuildTests(string project)
    {
        Compile(project);
        return Path.Combine(_copy, project, "bin", "Release", "net11.0", $"Hhs.{Path.GetFileName(project)}.dll");
    }

    /// <summary>Runs a scenario of this bench on the projects of the copy; its exit code.</summary>
    public int Run(params string[] scenario) => Show([Path.Combine(_world, "Hhs.Bench.dll"), .. scenario]);

    /// <summary>Runs the tests of a project of the copy; the exit code.</summary>
    public int Test(string project) => Show("test", project, "--nologo", "-p:RunAnalyzers=false", "--filter", "Category!=Release");

    /// <summary>The same; what it has printed.</summary>
    public string Print(params string[] scenario) => Call([Path.Combine(_world, "Hhs.Bench.dll"), .. scenario]);

    private static readonly string[] Folders = ["src", "extensions", "tests", "samples", "build", "hocon"];

    private static IEnumerable<string> Sources(string root, string folder) => !Directory.Exists(Path.Combine(root, folder)) ? []
        : Directory.EnumerateFiles(Path.Combine(root, folder), "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(root, file))
            .Where(file => !file.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj" or "node_modules"));

    private static void Write(string to, byte[] bytes)
    {
        if (File.Exists(to) && File.ReadAllBytes(to).AsSpan().SequenceEqual(bytes)) return;
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        File.WriteAllBytes(to, bytes);
    }

    private void Compile(string project)
    {
        string said = Call("build", project, "-c", "Release", "-v", "q", "--nologo", "-p:RunAnalyzers=false", "-p:TreatWarningsAsErrors=false");
        if (said.Contains("error", StringComparison.Ordinal)) throw new InvalidDataException($"{project} does not build: {said}");
    }

    private int Show(params string[] arguments)
    {
        using var process = Start(arguments, isRead: false);
        process.WaitForExit();
        return process.ExitCode;
    }

    private string Call(params string[] arguments)
    {
        using var process = Start(arguments, isRead: true);
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output;
    }

    private Process Start(string[] arguments, bool isRead) =>
        Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = _copy, RedirectStandardOutput = isRead })!;
}
