namespace Hhs.Node;

/// <summary>The static files of the playground page, with their content types.</summary>
/// <remarks>The files are listed once at startup. A request is only a key into that list and never a file path, which prevents path traversal.</remarks>
internal sealed class PlaygroundFiles(string folder)
{
    private readonly Dictionary<string, string> _files = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .ToDictionary(file => "/" + Path.GetRelativePath(folder, file).Replace('\\', '/'), StringComparer.Ordinal);

    /// <summary>The command that builds the playground's files in a checkout of the repository.</summary>
    public const string Build = "dotnet publish src/Tab -c Release -o artifacts/tab";

    /// <summary>
    /// Returns the folder of the playground's files, or null if there is none.
    /// It searches beside the executable, and then for the output of <see cref="Build"/> in the enclosing checkout.
    /// </summary>
    public static string? Find(string executables)
    {
        string beside = Path.Combine(executables, "playground");
        if (IsComplete(beside)) return beside;
        for (var at = new DirectoryInfo(executables); at is not null; at = at.Parent)
        {
            string built = Path.Combine(at.FullName, "artifacts", "tab", "wwwroot");
            if (IsComplete(built)) return built;
        }
        return null;
    }

    /// <summary>Returns the file and content type for a request path, or null if there is no such file.</summary>
    public (string File, string Type)? Resolve(string path)
    {
        if (path == "/") path = "/index.html";
        return _files.TryGetValue(path, out string? file) ? (file, ContentTypeOf(Path.GetExtension(file))) : null;
    }

    private static bool IsComplete(string folder) => File.Exists(Path.Combine(folder, "index.html")) && Directory.Exists(Path.Combine(folder, "_framework"));

    // Browsers need the correct content type to run scripts, and to compile WebAssembly while it downloads.
    private static string ContentTypeOf(string extension) => extension switch
    {
        ".css" => "text/css; charset=utf-8",
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".json" or ".webmanifest" => "application/json",
        ".png" => "image/png",
        ".svg" => "image/svg+xml",
        ".wasm" => "application/wasm",
        _ => "application/octet-stream",
    };
}
